/** Errors for requests that built-in authorization denies. */
import { ServerError } from '../errors.ts'

const ROLE = {
  title: 'Your role does not allow this action',
  advice: 'Ask an owner of the document for permission. GET /v1/access/explain shows where your role comes from.',
}

/** Throws `PERMISSION_DENIED` if there is a reason to refuse. */
export function requireNone(reason: string | undefined): void {
  if (reason !== undefined) throw new ServerError('PERMISSION_DENIED', reason, { words: ROLE })
}
