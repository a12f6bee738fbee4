/** The public exports that are needed only for syncing. `index.ts` explains why they are separate. */
export { leaveOutChanges } from './document/leave-out.ts'
export { isShortBundle, type ShortBundle, ShortBundleReader, ShortBundleWriter } from './document/short-bundle.ts'
