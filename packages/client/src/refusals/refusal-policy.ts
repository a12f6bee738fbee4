/** Decides how the client reacts to a server refusal, and whether the application must be asked. */
import type { FieldSpecs } from '@joinery/core'
import type { RefusalCode } from '@joinery/sync'
import { baseSnapshotOf, type ReplicaState } from '../local/replica-state.ts'

export type RefusalAction =
  /** The failure is temporary: resubscribe later. */
  | 'wait'
  /** The document was created concurrently elsewhere: rebase the local changes onto the server's copy. */
  | 'adopt'
  /** The timestamps are wrong: correct them and resend the edits. */
  | 'retime'
  /** An earlier release has made the edits: convert them if this one has the migration. */
  | 'convert'
  /** Resubscribe immediately, to learn the server's incarnation and which changes it is missing. */
  | 'resubscribe'
  /** The connection has reached its document limit: use another connection. */
  | 'another-connection'
  /** The incarnation differs or the history has forked: stash the edits and reload from the server. */
  | 'begin-again'
  /** The application has to decide. */
  | 'ask'
  /** Report to the application but keep retrying, since another client may resolve the problem. */
  | 'ask-and-wait'
  /** Like `ask-and-wait`. Used when this device has no snapshot to send and resending its history did not help. */
  | 'cannot-restore'

/** The number of retries before notifying the application. Gives other clients time to resend missing dependencies. */
const OTHERS_ATTEMPTS = 10

/** @param attempts the number of attempts since the server last stored a change. */
export function actionFor<S extends FieldSpecs>(
  state: ReplicaState<S>,
  code: RefusalCode,
  attempts: number,
): RefusalAction {
  switch (code) {
    case 'rate_limited':
    case 'timeout':
    case 'shutting_down':
    case 'unavailable':
    case 'internal':
      return 'wait'
    case 'incarnation_mismatch':
      // Another client created the document meanwhile. Its incarnation must be learned from the server first.
      if (!isNamed(state)) return attempts === 0 ? 'resubscribe' : 'wait'
      return !state.synced && state.pending.length > 0 ? 'adopt' : 'begin-again'
    case 'outdated':
      return 'convert'
    case 'forked':
      return 'begin-again'
    case 'payload_too_large':
      // If the subscription itself was refused, this code means that the connection is full.
      return state.remote?.followable ? 'ask' : 'another-connection'
    case 'permission_denied':
      // The server reports role changes only to subscribers, so poll if the subscription was refused.
      return state.remote?.followable ? 'ask' : 'ask-and-wait'
    case 'clock_skew':
      // The server's clock may have changed again, or may have to catch up.
      return attempts % 2 === 0 ? 'retime' : 'wait'
    case 'missing_dependencies':
      // After a restore from backup, the server may lack other clients' changes. Give those clients time to resend.
      if (attempts === 0) return 'resubscribe'
      if (baseSnapshotOf(state) === undefined) return 'cannot-restore'
      return attempts < OTHERS_ATTEMPTS ? 'wait' : 'ask-and-wait'
    default:
      return 'ask'
  }
}

/** Returns whether the server has reported an incarnation that differs from the local one. */
function isNamed<S extends FieldSpecs>({ doc, remote }: ReplicaState<S>): boolean {
  const { incarnationThere = '' } = remote ?? {}
  return incarnationThere !== '' && incarnationThere !== doc.incarnation
}
