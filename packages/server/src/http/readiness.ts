/** Decides whether `/readyz` fails. It never waits for the database, which may not respond. */
import { HttpError } from '@joinery/http'
import type { HttpOptions } from './context.ts'

/** Returns the error that keeps the server from accepting writes, if any. */
export async function readinessFailure({ service, storeClosed }: HttpOptions): Promise<Error | undefined> {
  const failure = service.storeLost ?? service.storeFull ?? service.auditFailure ?? (await storeClosed?.())
  if (failure !== undefined || service.lease?.isValid !== false) return failure
  return new HttpError('STORE_UNAVAILABLE', 'the database is unreachable or is being restored')
}
