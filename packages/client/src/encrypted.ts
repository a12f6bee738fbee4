/**
 * End-to-end encryption: documents that the server stores and relays, but cannot read.
 *
 *     const keys = openEncryption(client, { documents: 'private/' })
 *     const notes = client.open('private/notes', schema)
 *     await documentEncryption(notes).share('user:ben')
 */
export { documentEncryption } from './encrypted/document-encryption.ts'
export { EncryptionError, type EncryptionErrorCode } from './encrypted/errors.ts'
export type * from './encrypted/identity/types.ts'
export { defaultEncryptionLimits, type EncryptionLimits } from './encrypted/limits.ts'
export type * from './encrypted/members/types.ts'
export { openEncryption } from './encrypted/open-encryption.ts'
export type * from './encrypted/types.ts'
