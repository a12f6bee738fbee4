/** Finds out in which documents other tabs may have left edits, even if they have crashed. */
import type { Tabs } from '../client/storage-provider.ts'

interface Note {
  /** The sender, which holds a lock of this name while it runs. */
  readonly tab?: string
  readonly opened?: readonly string[]
  /** Closed documents whose unsent edits have changed. */
  readonly changed?: readonly string[]
}

/** Returns a function that notifies the other tabs. The lock and the channel end with the client. */
export async function watchTabs(
  tabs: Tabs,
  self: string,
  open: () => readonly string[],
  onChange: (id: string) => void,
): Promise<(note: Note) => void> {
  const others = new Map<string, Set<string>>()
  const post = (note: Note): void => channel?.post({ tab: self, ...note })

  async function watch(tab: string): Promise<void> {
    const ids = new Set<string>()
    others.set(tab, ids)
    post({ opened: open() })
    const release = await tabs.lock?.(`outbox/${tab}`).catch(() => {
      // Closing this tab aborts the wait.
    })
    release?.()
    others.delete(tab)
    if (release) for (const id of ids) onChange(id)
  }

  await tabs.lock?.(`outbox/${self}`)
  const channel = tabs.channel?.<Note>('outbox', ({ tab = '', opened = [], changed = [] }) => {
    if (tab && !others.has(tab)) void watch(tab)
    for (const id of opened) others.get(tab)?.add(id)
    for (const id of changed) onChange(id)
  })
  post({ opened: open() })
  return post
}
