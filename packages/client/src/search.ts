/** Searching on the device. A separate entry point, so that only pages that need the index include it. */
import { textQueryOf } from '@joinery/query/internal/text-search'
import { readListQuery } from '@joinery/sync'
import { DeviceIndex } from './lists/search/device-index.ts'
import { deviceSearch } from './lists/search/search-list.ts'
import type { DeviceSearch } from './lists/search/types.ts'

/** Lets lists with `search` cover what the device has: offline, in encrypted documents, and if the server cannot. */
export function enableDeviceSearch(): void {
  deviceSearch.start = start
}

const start: DeviceSearch = (request, onResults) => {
  const { text: typed, searched } = request
  const { limit, ...checked } = readListQuery(
    JSON.stringify({ ...request.query, search: { text: typed, in: searched } }),
  )
  const query = textQueryOf(typed, checked)
  const search = ({ text, isLoaded, isLive }: DeviceIndex): void => {
    const { ids, total } = text.find(query, limit as number)
    const items = ids.map((id) => ({ id, fields: text.fieldsOf(id) ?? {}, snippets: text.snippetsOf(id, query) }))
    onResults({ items, status: { scope: 'device', total, isTotalExact: isLoaded }, isLive })
  }
  search(DeviceIndex.of(request))
  return DeviceIndex.hold(request, search)
}
