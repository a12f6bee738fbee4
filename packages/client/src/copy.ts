/**
 * Copies a document with its files.
 *
 *     const copy = await copyDocument(client, template, 'plans/2027')
 */
export { type CopyOptions, copyDocument } from './copy/copy-document.ts'
