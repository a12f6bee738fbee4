import type { FileCipher } from '../client/file-cipher.ts'
import type { ClientParts } from '../client/parts.ts'
import { hookOf } from '../common/features.ts'

/** Returns undefined for a document that is not encrypted. */
export function cipherOf({ features }: ClientParts, document: string): FileCipher | undefined {
  return hookOf(features, 'fileCipher')?.(document)
}
