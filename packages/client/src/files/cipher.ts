import { hookOf } from '../client/features.ts'
import type { FileCipher } from '../client/file-cipher.ts'
import type { ClientParts } from '../client/parts.ts'

/** Returns undefined for a document that is not encrypted. */
export function cipherOf({ features }: ClientParts, document: string): FileCipher | undefined {
  return hookOf(features, 'fileCipher')?.(document)
}
