/** Encrypts files before the file store sees them. Each has its own key, so the document need not be open. */
import type { FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import { randomBytes } from '@noble/hashes/utils.js'
import type { FileCipher } from '../../client/file-cipher.ts'
import { checkFile } from '../../files/content.ts'
import { KEY_BYTES } from '../crypto/symmetric.ts'
import type { EncryptedReplica } from '../document/replica.ts'
import { decryptFile, encryptedSize, encryptFile } from './format.ts'
import { fileReference, keyIn } from './references.ts'

const storedValue = (hash: string, size: number) => ({
  hash,
  size: encryptedSize(size),
  type: 'application/octet-stream',
  name: '',
})

/** Decrypts the stored content that `read` returns. Rejects with `CLIENT_ARGUMENT` or `CLIENT_BAD_ANSWER`. */
export async function openFile(
  document: string,
  ...[value, options, read]: Parameters<FileCipher['open']>
): Promise<Blob> {
  const { hash, size } = checkFile(value)
  const key = keyIn(value.encryption, document, hash)
  if (!key) refuse('CLIENT_ARGUMENT', `the file has no key for "${document}": add it to this encrypted document`)
  const onProgress = (received: number) => options.onProgress?.(Math.min(received, size))
  return decryptFile({ document, key, size }, await read(storedValue(hash, size), { ...options, onProgress }))
}

/** @param isShownPlain whether the document is open, and is a plain one. */
export function fileCipher(
  document: string,
  replicaOf: (facade: object) => EncryptedReplica<FieldSpecs>,
  isShownPlain: () => boolean,
): FileCipher {
  return {
    async seal(content, bytesMax) {
      const [key, { size }] = [randomBytes(KEY_BYTES), content]
      if (encryptedSize(size) > bytesMax)
        refuse('CLIENT_ARGUMENT', `a file must be at most ${bytesMax} bytes, got ${encryptedSize(size)} when encrypted`)
      return {
        bytes: await encryptFile({ document, key, size }, content),
        stored: (hash) => storedValue(hash, size),
        // `details` may be the value of a file that is being copied, whose other members must not survive.
        value: (hash, { type, name }) => ({ hash, size, type, name, encryption: fileReference(document, hash, key) }),
      }
    },
    open: (value, options, read) =>
      value.encryption === undefined && isShownPlain()
        ? read(value, options)
        : openFile(document, value, options, read),
    carrier: ({ facade, status }) => ({ status, replica: replicaOf(facade).bridge.carrier }),
  }
}
