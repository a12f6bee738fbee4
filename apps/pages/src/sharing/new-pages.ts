/** New pages of people who sign in. Those who may open the page above may open them as well. */
import type { Client } from '@joinery/client'
import { account } from '../../../todo/src/account.ts'
import { randomId, settings } from '../../../todo/src/settings.ts'
import { EVERYBODY, giveRole, rolesIn } from '../../../todo/src/sharing.ts'
import { documentOf } from '../model.ts'
import { openPage } from '../tree/changes.ts'
import { isForAll } from './roles.ts'

interface NewPage {
  readonly id: string
  readonly parent: string | undefined
}

/** Pages that are not shared yet, as those that were made offline. */
const waiting = {
  key: `new pages ${account?.id}`,
  get: (): readonly NewPage[] => JSON.parse(settings.get(waiting.key) ?? '[]') as readonly NewPage[],
  set: (pages: readonly NewPage[]): void => settings.set(waiting.key, JSON.stringify(pages)),
}

export const newPageId = (): string => (account === undefined ? randomId(12) : `${account.id}-${randomId(12)}`)

export function shareLikeParent(client: Client, page: NewPage): void {
  if (account === undefined || page.parent === undefined) return
  waiting.set([...waiting.get(), page])
  shareLater(client, page)
}

/** Goes on with the pages of earlier visits. */
export function shareNewPages(client: Client): void {
  for (const page of waiting.get()) shareLater(client, page)
}

let last = Promise.resolve()

/** One after the other, since the page above may be new as well. What fails is tried again at the next visit. */
function shareLater(client: Client, page: NewPage): void {
  last = last
    .then(() => share(client, page))
    .catch(() => {
      // The page stays in `waiting`, and is shared at the next visit.
    })
}

async function share(client: Client, { id, parent }: NewPage): Promise<void> {
  if (waiting.get().some((page) => page.id === parent)) return
  const doc = openPage(client, id)
  // The server knows a document from its first change on.
  await doc.saved().finally(() => doc.close())
  const roles = parent === undefined ? {} : await rolesOf(client, parent)
  for (const [who, role] of Object.entries(roles))
    if (who !== account?.id) await giveRole(client, documentOf(id), who, role)
  waiting.set(waiting.get().filter((other) => other.id !== id))
}

async function rolesOf(client: Client, page: string): ReturnType<typeof rolesIn> {
  return isForAll(page) ? { [EVERYBODY]: 'writer' } : rolesIn(client, documentOf(page))
}
