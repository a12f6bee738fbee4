/** What the Vue and Svelte test pages share. Tests reach it as the global `fixture`. */
import { defineSchema, list, lww, type RootFields, struct, text } from '@joinery/core'
import { handleOf } from '../../src/binding/handles.ts'
import { type Client, createClient } from '../../src/index.ts'

export const schema = defineSchema({ label: lww<string>(), cards: list(struct({ name: text() })) })

const clients = new Map<string, Client>()

export function client(nodeId = 'me'): Client {
  const [url = '', tenant = ''] = location.hash.slice(1).split(',')
  if (!clients.has(nodeId)) clients.set(nodeId, createClient({ url, tenant, nodeId, storage: 'memory' }))
  return clients.get(nodeId) as Client
}

export function nameAt(root: RootFields<typeof schema.fields>, index: number) {
  return index < root.cards.length ? root.cards.get(index)?.name : undefined
}

export function cardsOf(root: RootFields<typeof schema.fields>) {
  return root.cards.map(({ id, name }) => ({ id, name: name.toString() }))
}

export const fixture = {
  selections: 0,
  handle: (id: string) => handleOf(client(), id, schema, {}),
  /** Opens a document as another user. */
  async peer(id: string) {
    const handle = handleOf(client('peer'), id, schema, {})
    handle.hold()
    await handle.doc.loaded
    return handle.doc
  },
}

Object.assign(globalThis, { fixture })
