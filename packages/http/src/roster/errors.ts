import { type RefusalClass, refusalClass } from '../errors.ts'

/** The error of a node that has never synced, or is fenced. */
export const syncErrors = {
  NOT_SYNCED: {
    status: 503,
    title: 'The node has not synced with its cluster',
    advice: 'Use another node, and check that this one can reach its peers.',
  },
}

export type SyncErrorCode = keyof typeof syncErrors

export const SyncError: RefusalClass<'SyncError', SyncErrorCode> = refusalClass('SyncError', syncErrors)
