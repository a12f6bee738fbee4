import type { HostApi } from '../host-api.ts'

const documentOf = (route: string): string | undefined => route.split('/')[3]

/**
 * Adds to each write with `since` the id of the store that the document was last read from. A server that has been
 * restored then refuses the write, instead of applying it to other content with the same version number.
 */
export function withStoreIds(api: HostApi): HostApi {
  const storeIds = new Map<string | undefined, string | undefined>()
  return {
    ...api,
    async get<T>(...request: Parameters<HostApi['get']>) {
      const response = await api.get<T & { readonly storeId?: string }>(...request)
      storeIds.set(documentOf(request[0]), response.storeId)
      return response
    },
    send: (method, route, body = {}) =>
      api.send(method, route, 'since' in body ? { ...body, storeId: storeIds.get(documentOf(route)) } : body),
  }
}
