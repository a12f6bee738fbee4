/** This device: its identity, its settings and its client. */
import type { Client } from '@joinery/client'
import { createClient } from '@joinery/client'
import { browserStorage, deviceId as readDeviceId } from '@joinery/client/browser'
import { openFiles } from '@joinery/client/files'
import { account, readToken } from './account.ts'
import { COLOURS } from './model/people.ts'
import type { Person } from './model/schema.ts'
import { randomId, remembered, settings } from './settings.ts'

const NAMES = ['Otter', 'Heron', 'Maple', 'Wren', 'Badger', 'Juniper', 'Finch', 'Hazel', 'Lynx', 'Sorrel']
const MOODS = ['Amber', 'Calm', 'Merry', 'Bright', 'Quiet', 'Swift', 'Sunny', 'Kind']

const pick = (words: readonly string[]): string => words[Math.floor(Math.random() * words.length)] ?? ''

const browserId = await readDeviceId('device')

/** People who share a browser are different devices. */
export const deviceId: string = account === undefined ? browserId : `${account.id}/${browserId}`

/** The user among the people of a list: a person with all their devices, or this device. */
export const userId: string = account?.id ?? deviceId

/** The user of a node. */
export function userOf(node: string): string {
  return account === undefined ? node : node.replace(/\/.*$/, '')
}

/** Takes over the node id that the storage belongs to, since only that node can send the edits in it. */
export function becomeDevice(node: unknown): void {
  const id = String(node).replace(/^.*\//, '')
  settings.set('device', id)
  // Without the setting, reloading would lead here again.
  if (settings.get('device') === id) location.reload()
}

/** The document with the lists of this device, or of this person on all devices. */
export const homeId = account === undefined ? `home-${deviceId}` : `${account.id}-home`

/** The id of a new list. A person owns the lists whose ids begin with their own. */
export function newListId(): string {
  return account === undefined ? randomId() : `${account.id}-${randomId()}`
}

/** Whether a list belongs into the document with the lists. Lists that others share are in the list of the server. */
export function isOwn(list: string): boolean {
  return account === undefined || list.startsWith(`${account.id}-`)
}

/** Whether a document is a list: pages and maps are in the same tenant. */
export const isList = (document: string): boolean => document !== 'pages' && !/^(page|map)-/.test(document)

/** The list that was open last. */
export const lastList = {
  key: account === undefined ? 'last' : `last ${account.id}`,
  get: (): string | undefined => settings.get(lastList.key),
  set: (id: string): void => settings.set(lastList.key, id),
}

export function readMe(): Person {
  if (account !== undefined) return { name: account.name, colour: account.colour }
  const name = remembered('name', () => `${pick(MOODS)} ${pick(NAMES)}`)
  const colour = Number(remembered('colour', () => String(Math.floor(Math.random() * COLOURS))))
  return { name, colour: Number.isInteger(colour) ? colour % COLOURS : 0 }
}

export function rememberMe({ name, colour }: Person): void {
  settings.set('name', name)
  settings.set('colour', String(colour))
}

/** Documents are kept in IndexedDB, which all tabs of the browser share. */
export function openClient(): Client {
  const client = createClient({
    url: location.origin,
    tenant: account === undefined ? 'todo' : 'people',
    nodeId: deviceId,
    auth: () => (account === undefined ? (settings.get('key') ?? '') : readToken()),
    user: account?.id,
    storage: browserStorage({ name: account === undefined ? 'joinery-todo' : `joinery-todo-${account.id}` }),
    // Retries often, since a user is waiting.
    limits: { connectRetryMsMax: 8000 },
  })
  // Sends pictures of earlier visits, too.
  openFiles(client)
  return client
}
