import { HttpError, Refusal } from './errors.ts'

/** Converts any error to a `Refusal`. Unexpected errors become `INTERNAL`, and their cause is only logged. */
export function asRefusal(error: unknown): Refusal {
  if (error instanceof Refusal) return error
  return new HttpError('INTERNAL', 'unexpected error; search the server log for this requestId', {
    cause: error,
  })
}
