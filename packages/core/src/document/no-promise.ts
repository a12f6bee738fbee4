/** A change ends when its callback returns, so edits after an `await` would fall outside it. */
import { refuse } from '../errors.ts'
import type { Unless } from '../mistakes.ts'

/** The message for an async callback where a synchronous one is required. */
const ADVICE = 'the callback cannot be async: await first, then edit'

/** The allowed return type of a seed, migration or undo group callback: anything except a promise. */
export type NoPromise<R> = Unless<R, PromiseLike<unknown>, typeof ADVICE>

/** Throws `CORE_NOT_IN_CHANGE` if a seed or migration has returned a promise. */
export function refusePromise(returned: unknown): void {
  if (typeof (returned as PromiseLike<unknown> | null)?.then !== 'function') return
  if (returned instanceof Promise)
    returned.catch(() => {
      // Ignore the rejection caused by the async callback's next edit: the error thrown below reports the cause.
    })
  refuse('CORE_NOT_IN_CHANGE', ADVICE)
}
