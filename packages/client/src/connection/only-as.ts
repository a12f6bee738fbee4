import type { Fetch } from '@joinery/http-client/common'

/**
 * Wraps `fetch` so that the server refuses requests authenticated as anyone but `subject`; only the server knows who
 * owns a cookie or token. Uses an `Accept` parameter, which older servers ignore and any origin may send.
 */
export function onlyAs(subject: string, fetch: Fetch): Fetch {
  return (url, init) => {
    const Accept = `${init.headers.Accept ?? '*/*'};by=${encodeURIComponent(subject)}`
    return fetch(url, { ...init, headers: { ...init.headers, Accept } })
  }
}
