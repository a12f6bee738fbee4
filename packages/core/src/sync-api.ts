/** The public exports that a page needs only once it syncs. `index.ts` explains why they are separate. */
export { leaveOutChanges } from './document/leave-out.ts'
export { type ShortBundle, ShortBundleReader, ShortBundleWriter } from './document/short-bundle.ts'
