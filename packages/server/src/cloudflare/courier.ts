/** Sends webhooks with `fetch`. Host names need no check, because a deployed Worker reaches only public addresses. */
import { type Courier, type CourierOptions, deliveryOf, HEADERS, timeoutReason } from '../features/webhooks/courier.ts'
import { addressIn, isPublicAddress, PrivateAddress } from '../features/webhooks/public-address.ts'

function isPrivate(url: URL): boolean {
  const address = addressIn(url)
  return address === undefined ? /(^|\.)localhost\.?$/.test(url.hostname) : !isPublicAddress(address)
}

export function fetchCourier(options: CourierOptions): Courier {
  return {
    async deliver({ url, body, headers }, signal) {
      if (!options.mayBePrivate && isPrivate(new URL(url))) return { reason: new PrivateAddress().message }
      // The timer of `AbortSignal.timeout` cannot be cancelled, and would delay hibernation.
      const request = new AbortController()
      const abort = (): void => request.abort()
      const timer = setTimeout(abort, options.deliveryMsMax)
      signal?.addEventListener('abort', abort)
      try {
        const sent = { method: 'POST', body, headers: { ...headers, ...HEADERS }, signal: request.signal }
        const answer = await fetch(url, { ...sent, redirect: 'manual' })
        const text = answer.body?.pipeThrough(new TextDecoderStream()) ?? []
        const retryAfter = answer.headers.get('retry-after')
        return await deliveryOf({ status: answer.status, retryAfter, body: text }, options)
      } catch {
        // Workers report no cause for a failed connection.
        return { reason: request.signal.aborted ? timeoutReason(options) : 'the receiver cannot be reached' }
      } finally {
        clearTimeout(timer)
        signal?.removeEventListener('abort', abort)
      }
    },
    close() {},
  }
}
