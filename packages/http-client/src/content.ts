/** Requests that read record ids, read or write rich text, or restore a version. They bypass the write queue. */
import type { JsonValue } from '@joinery/core'
import { readState, readValue } from './http/answers.ts'
import type { JsonObject } from './http/transport.ts'
import { pathOf, queryOf, type ReadsOptions, request, rethrowRefused } from './reads.ts'
import type { ContentRequests, RichTextValue } from './types.ts'

export function contentRequests(options: ReadsOptions): ContentRequests {
  const { host } = options.outbox
  const get = (path: string) => request(options, { method: 'GET', path }, readValue).catch(rethrowRefused)
  const post = <A>(path: string, body: JsonValue, parse: (json: JsonObject) => A): Promise<A> => {
    // The key makes it safe to retry the request if no response arrives.
    const idempotencyKey = `${host.nowMs()}-${host.random()}-${host.random()}`
    return request(options, { method: 'POST', path, body: JSON.stringify(body), idempotencyKey }, parse).catch(
      rethrowRefused,
    )
  }
  return {
    getRecords: (id) => get(`${pathOf(id)}?recordIds=true`),
    async getRichText(id, path, format) {
      const found = await get(`${pathOf(id)}/richtext?${queryOf({ path: JSON.stringify(path), format })}`)
      return { ...found, path, format } as RichTextValue<typeof format>
    },
    setRichText({ id, type, version, storeId, incarnation, path, format }, value) {
      const ops = [{ path, of: 'richtext', type: 'set', [format]: value as JsonValue }]
      return post(`${pathOf(id)}/ops?snapshot=false`, { type, since: version, storeId, incarnation, ops }, readState)
    },
    restore: (id, version) => post(`${pathOf(id)}/restore`, { version }, readValue),
  }
}
