/** Builds version requests. */
import { fromBase64 } from '@joinery/core/base64'
import type { JsonObject, WireRequest } from './exchange.ts'

export type VersionsRequest = Pick<WireRequest, 'method' | 'body'> & { readonly query?: string }

export function versionsRequest(id: string, { query = '', ...request }: VersionsRequest): WireRequest {
  return { ...request, path: `/docs/${encodeURIComponent(id)}/versions${query}` }
}

export async function fetchVersion(
  id: string,
  version: number,
  send: (request: WireRequest) => Promise<JsonObject>,
): Promise<Uint8Array> {
  const { bytes } = await send({ method: 'GET', path: `/docs/${encodeURIComponent(id)}?version=${version}&bytes=true` })
  return fromBase64(bytes as string)
}
