/**
 * Waits until a document has everything that the server has.
 *
 *     const doc = client.open('plan', schema)
 *     await upToDate(doc, { signal: AbortSignal.timeout(5000) })
 */
export { type UpToDateOptions, upToDate } from './up-to-date/up-to-date.ts'
