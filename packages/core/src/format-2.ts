/**
 * Format 2, in which undo shows deleted content again under the same ids, so that concurrent edits of it are kept.
 * @module
 */
export { type AnyDocument, enableFormat2, formatOf, upgradeFormat } from './format-2/documents.ts'
export { type PurgeOptions, purge, purgeExpired } from './format-2/purge.ts'
