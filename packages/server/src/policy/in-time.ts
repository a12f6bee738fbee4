/** A timeout for application callbacks. */
import type { Scheduler } from '@joinery/sync'
import { ServerError } from '../errors.ts'

export interface Deadline {
  readonly scheduler: Scheduler
  readonly policyMsMax: number
}

/** Awaits `answer`, and rejects if it does not settle within `policyMsMax`. */
export async function inTime<A>(answer: Promise<A>, who: string, { scheduler, policyMsMax }: Deadline): Promise<A> {
  let cancel = (): void => {}
  const late = new Promise<never>((_, reject) => {
    // Use a `ServerError`, because the log omits the messages of errors that have no code.
    cancel = scheduler.after(policyMsMax, () =>
      reject(new ServerError('POLICY_UNAVAILABLE', `${who} timed out after ${policyMsMax} ms`)),
    )
  })
  try {
    return await Promise.race([answer, late])
  } finally {
    cancel()
  }
}
