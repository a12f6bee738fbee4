/**
 * Tells the servers on a shared store that a document is damaged, because one of them may have it in memory. As in
 * `values/announce.ts`, the notification is a commit of a document that no tenant can have.
 */
import { DamagedRecordError, type DocumentKey, type Store } from '@joinery/sync'

const PREFIX = 'damaged/'

type DocumentRecord = Exclude<DamagedRecordError['record'], { readonly type: 'value' | 'receipt' }>

export async function announceDamage(store: Pick<Store, 'turn'>, { type, tenant, id }: DocumentRecord): Promise<void> {
  const endTurn = await store.turn?.({ tenant: '', id: PREFIX + JSON.stringify([type, tenant, id]) }, true)
  endTurn?.()
}

/** Calls back when another process has announced damage, until the returned function is called. */
export function onDamageAnnounced(store: Pick<Store, 'watch'>, listener: (error: DamagedRecordError) => void) {
  const unwatch = store.watch?.((event) => {
    if (event.type === 'commit' && isAnnouncement(event.key)) {
      const [type, tenant, id] = JSON.parse(event.key.id.slice(PREFIX.length)) as [
        DocumentRecord['type'],
        string,
        string,
      ]
      listener(new DamagedRecordError({ type, tenant, id }))
    }
  })
  return (): void => unwatch?.()
}

const isAnnouncement = ({ tenant, id }: DocumentKey): boolean => tenant === '' && id.startsWith(PREFIX)
