import type { Fetch } from '@joinery/http-client/common'

/**
 * Makes the server refuse requests that arrive with the credentials of anybody else. Only the server can tell whose a
 * cookie or a token is. The name is a parameter of `Accept`, which older servers ignore and any origin may send.
 */
export function onlyAs(subject: string, fetch: Fetch): Fetch {
  return (url, init) => {
    const Accept = `${init.headers.Accept ?? '*/*'};by=${encodeURIComponent(subject)}`
    return fetch(url, { ...init, headers: { ...init.headers, Accept } })
  }
}
