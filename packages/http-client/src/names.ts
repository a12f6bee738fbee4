/** Option validation shared by all clients. */
import { explain } from '@joinery/core/internal'
import { encodeUtf8 } from '@joinery/core/internal/utf8'
import { refuse } from './errors.ts'

/** Throws `CLIENT_ARGUMENT` if the URL, tenant or node id is malformed. */
export function checkNames({
  url,
  tenant,
  nodeId,
}: {
  readonly url: string
  readonly tenant: string
  readonly nodeId: string
}): void {
  if (!/^https?:\/\/[^\s?#]+$/.test(url))
    refuse('CLIENT_ARGUMENT', explain('"url" must be an http(s) URL without ? or #'))
  checkName(nodeId, 'nodeId')
  checkName(tenant, 'tenant')
}

/** Names are sent in HTTP headers, which lose surrounding whitespace and cannot contain control characters. */
function checkName(name: string, option: string): void {
  const isPlain = typeof name === 'string' && name.trim() === name && !/[\p{Cc}\p{Cs}]/u.test(name)
  const bytes = isPlain ? encodeUtf8(name).length : 0
  if (bytes < 1 || bytes > 128) {
    refuse('CLIENT_ARGUMENT', explain(`"${option}" must be a string of 1 to 128 bytes without control characters`))
  }
}
