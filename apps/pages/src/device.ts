/** This device: its client, and the name under which others see its user. The lists at `/` use the same name. */
import { type Client, createClient } from '@joinery/client'
import { browserStorage, deviceId } from '@joinery/client/browser'
import { openFiles } from '@joinery/client/files'
import type { CaretUser } from '@joinery/prosemirror'
import { account, readToken } from '../../todo/src/account.ts'
import { remembered } from '../../todo/src/settings.ts'

const NAMES = ['Otter', 'Heron', 'Maple', 'Wren', 'Badger', 'Juniper', 'Finch', 'Hazel']
const COLOURS = ['#2b6b5a', '#a8431f', '#3f5bb5', '#8b3a8f', '#8a5a00', '#0f6a86', '#b02a5b', '#4f6b1a']

const any = (below: number): number => Math.floor(Math.random() * below)

export const me: CaretUser = {
  name: account?.name ?? remembered('name', () => NAMES[any(NAMES.length)] as string),
  color: COLOURS[account?.colour ?? Number(remembered('colour', () => `${any(COLOURS.length)}`))] ?? '#2b6b5a',
}

const browserId = await deviceId('pages-device')

/** People who share a browser are different devices. */
export const nodeId: string = account === undefined ? browserId : `${account.id}/${browserId}`

/** Documents are kept in IndexedDB, which all tabs share. */
export function openClient(encrypt?: (client: Client) => void): Client {
  const client = createClient({
    url: location.origin,
    tenant: account === undefined ? 'todo' : 'people',
    nodeId,
    ...(account && { auth: readToken, user: account.id }),
    storage: browserStorage({ name: account === undefined ? 'joinery-pages' : `joinery-pages-${account.id}` }),
    limits: { connectRetryMsMax: 8000 },
  })
  encrypt?.(client)
  // Sends pictures of earlier visits, too.
  openFiles(client)
  return client
}
