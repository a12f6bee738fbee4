/** Finds out in which documents other tabs may have left edits, even if they have crashed. */
import type { TabWatcher } from '../local/storage-provider.ts'
import type { Bus } from './bus.ts'

interface Note {
  /** The sender, which holds a lock of this name while it runs. */
  readonly tab?: string
  readonly opened?: readonly string[]
  /** Closed documents whose unsent edits have changed. */
  readonly changed?: readonly string[]
}

export async function watchTabs(bus: Bus, { name, documents, onEdits }: TabWatcher): Promise<(id: string) => void> {
  const others = new Map<string, Set<string>>()
  const announce = (open = [...documents.living]): void => channel.post({ tab: name, opened: open.map(({ id }) => id) })

  async function watch(tab: string): Promise<void> {
    const ids = new Set<string>()
    others.set(tab, ids)
    announce()
    const release = await bus.hold(`outbox/${tab}`, { mode: 'shared' }).catch(() => {
      // Closing this tab aborts the wait.
    })
    release?.()
    others.delete(tab)
    if (release) for (const id of ids) onEdits(id)
  }

  await bus.hold(`outbox/${name}`)
  const channel = bus.channel<Note>('outbox', ({ tab = '', opened = [], changed = [] }) => {
    if (tab && !others.has(tab)) void watch(tab)
    for (const id of opened) others.get(tab)?.add(id)
    for (const id of changed) onEdits(id)
  })
  documents.begun.add((document) => announce([document]))
  announce()
  return (id) => channel.post({ changed: [id] })
}
