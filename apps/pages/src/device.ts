/** This device: its client, and the name under which others see its user. The lists at `/` use the same name. */
import type { Client } from '@joinery/client'
import { createClient } from '@joinery/client'
import { openFiles } from '@joinery/client/files'
import { keepOffline } from '@joinery/client/offline'
import type { CaretUser } from '@joinery/prosemirror'
import { account } from '../../todo/src/account.ts'
import { clientOptions, nodeIdFor } from '../../todo/src/client-options.ts'
import { remembered } from '../../todo/src/settings.ts'
import { PREFIX, PRIVATE, pageSchema } from './model.ts'

const NAMES = ['Otter', 'Heron', 'Maple', 'Wren', 'Badger', 'Juniper', 'Finch', 'Hazel']
const COLOURS = ['#2b6b5a', '#a8431f', '#3f5bb5', '#8b3a8f', '#8a5a00', '#0f6a86', '#b02a5b', '#4f6b1a']

const any = (below: number): number => Math.floor(Math.random() * below)

export const me: CaretUser = {
  name: account?.name ?? remembered('name', () => NAMES[any(NAMES.length)] as string),
  color: COLOURS[account?.colour ?? Number(remembered('colour', () => `${any(COLOURS.length)}`))] ?? '#2b6b5a',
}

export const nodeId: string = await nodeIdFor('pages')

/** Documents are kept in IndexedDB, which all tabs share. */
export function openClient(encrypt?: (client: Client) => void): Client {
  const client = createClient(clientOptions('pages', nodeId))
  encrypt?.(client)
  // Sends pictures of earlier visits, too.
  const files = openFiles(client)
  const collections = (encrypt ? [PREFIX, PRIVATE] : [PREFIX]).map((prefix) => ({ prefix, schema: pageSchema }))
  keepOffline(client, { collections, files, bytesMax: 50_000_000, limits: { refreshMs: 60_000 } })
  return client
}
