/**
 * Notifies the servers on a shared store that a document is damaged, because one may have an intact copy in memory. As
 * in `values/announce.ts`, the notification is a commit event for a reserved document key.
 */
import { DamagedRecordError, type DocumentKey, type Store } from '@joinery/sync'

const PREFIX = 'damaged/'

type DocumentRecord = Exclude<DamagedRecordError['record'], { readonly type: 'value' | 'receipt' }>

export async function announceDamage(store: Pick<Store, 'turn'>, { type, tenant, id }: DocumentRecord): Promise<void> {
  const endTurn = await store.turn?.({ tenant: '', id: PREFIX + JSON.stringify([type, tenant, id]) }, true)
  endTurn?.()
}

/** Calls `listener` when another process announces damage. Returns a function that unsubscribes. */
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
