/** Decides what is done about a refusal without asking the application. */
import type { FieldSpecs } from '@joinery/core'
import type { RefusalCode } from '@joinery/sync'
import { baseOf, type ReplicaState } from '../local/replica-state.ts'

export type RefusalAction =
  /** It passes: subscribe again later. */
  | 'wait'
  /** The document began here and elsewhere at the same time: what was written here goes on top of what is there. */
  | 'adopt'
  /** The times are wrong: send the same edits with others. */
  | 'retime'
  /** Subscribe again at once: the server says which incarnation it has, and what it lacks. */
  | 'resubscribe'
  /** The connection follows as many documents as it may. */
  | 'another-connection'
  /** Another incarnation is current, or the history here is not that of the server: park the edits, and begin from the server. */
  | 'begin-again'
  /** The application has to decide. */
  | 'ask'
  /** The application may decide; meanwhile it is tried again, since other clients may help. */
  | 'ask-and-wait'
  /** The same, because this device has no snapshot for the server, and its history did not help. */
  | 'cannot-restore'

/** So often other clients are given time to send what the edits made here follow, before the application is asked. */
const OTHERS_ATTEMPTS = 10

/** @param attempts how often something was tried since the server last stored something. */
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
      // Another client began it in between: the server has to say first which incarnation that is.
      if (!isNamed(state)) return attempts === 0 ? 'resubscribe' : 'wait'
      return !state.synced && state.pending.length > 0 ? 'adopt' : 'begin-again'
    case 'forked':
      return 'begin-again'
    case 'payload_too_large':
      // Either a change made here, or the request to follow the document, which never is too large itself.
      return state.remote?.followable ? 'ask' : 'another-connection'
    case 'permission_denied':
      // The server reports a new role only to those who follow the document.
      return state.remote?.followable ? 'ask' : 'ask-and-wait'
    case 'clock_skew':
      return state.pending.some(({ restamped }) => !restamped) ? 'retime' : 'ask'
    case 'missing_dependencies':
      // A server that was restored from a backup lacks what other clients had written, and only they can send it again.
      if (attempts === 0) return 'resubscribe'
      if (baseOf(state) === undefined) return 'cannot-restore'
      return attempts < OTHERS_ATTEMPTS ? 'wait' : 'ask-and-wait'
    default:
      return 'ask'
  }
}

/** Whether the server said which other incarnation it has. */
function isNamed<S extends FieldSpecs>({ doc, remote }: ReplicaState<S>): boolean {
  const { incarnationThere = '' } = remote ?? {}
  return incarnationThere !== '' && incarnationThere !== doc.incarnation
}
