/**
 * Copies a document with its files, or converts it between the plain and the encrypted form.
 *
 *     const copy = await copyDocument(client, template, 'plans/2027')
 */
export { type Conversion, convertDocument } from './copy/convert-document.ts'
export { type CopyOptions, copyDocument } from './copy/copy-document.ts'
export type { PlainRemainder } from './copy/plain-remainders.ts'
