/** Keeps the identity of a status's fields while their content stays the same, as UI frameworks require. */
import { Watched } from '../common/listeners.ts'

export function watchStatus<T extends { readonly error: Error | undefined }>(read: () => T): Watched<T> {
  let last: { readonly status: T; readonly json: string } | undefined
  return new Watched(() => {
    const status = read()
    const json = JSON.stringify({ ...status, error: status.error?.message })
    if (json !== last?.json) last = { status, json }
    return last.status
  })
}
