/** A database without content, whose deletion a page can detect. */
import { newStoreId, platformRandom } from '../common/random.ts'
import { answered } from './request.ts'
import { completed } from './transaction-end.ts'

const ID_KEY = 'anchor'

/**
 * Creates the database if it is missing, and returns an id that lasts as long as it does. Rejects if it is foreign.
 * @param onDeleted is called before a deletion proceeds, for as long as the page is shown.
 */
export async function watchAnchor(factory: IDBFactory, name: string, onDeleted: () => void): Promise<string> {
  const request = factory.open(name)
  request.onupgradeneeded = () => request.result.createObjectStore('mark')
  const database = await answered(request)
  const close = () => database.close()
  database.onversionchange = close
  globalThis.addEventListener?.('pagehide', ({ persisted }) => persisted && close())
  const mark = database.transaction('mark', 'readwrite', { durability: 'strict' }).objectStore('mark')
  database.onversionchange = ({ newVersion }) => {
    if (newVersion === null) onDeleted()
    else watchAnchor(factory, name, onDeleted).catch(console.warn)
    close()
  }
  const known = await answered<string | undefined>(mark.get(ID_KEY))
  if (known) return known
  const id = newStoreId(platformRandom)
  mark.put(id, ID_KEY)
  await completed(mark.transaction)
  return id
}
