/** Everything that the SDK hands out has only its public members, and works behind the proxies of frameworks. */
import { format } from 'node:util'
import { defineSchema, lww } from '@joinery/core'
import { createHttpClient } from '@joinery/http-client'
import { expect, onTestFinished, test } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { openFiles } from '../../src/files.ts'
import { collection, documentEvents, listVersions, sharedDocuments } from '../../src/index.ts'

const schema = defineSchema({ title: lww<string>() })

type Wrap = <T extends object>(handle: T) => T

const isWrappable = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !(value instanceof Promise)

/** Replaces own properties by proxies, as Valtio does. */
const deep: Wrap = (handle) => {
  for (const key of Reflect.ownKeys(handle)) {
    const { value, writable } = Object.getOwnPropertyDescriptor(handle, key) ?? {}
    if (writable && isWrappable(value)) Reflect.set(handle, key, deep(value))
  }
  return new Proxy(handle, {})
}

const wraps: Record<string, Wrap> = {
  'a plain proxy': (handle) => new Proxy(handle, {}),
  'a deep proxy': deep,
  'an object that inherits from it': (handle) => Object.create(handle),
}

async function start(wrap: Wrap = (handle) => handle) {
  const at = await startPeople({ files: 'memory:' })
  const bare = at.client('ann')
  const client = wrap(bare)
  const doc = wrap(client.open('note/1', schema))
  const files = wrap(openFiles(client))
  const notes = wrap(collection(client, 'note/', { schema, fields: ['title'] }))
  const http = wrap(await createHttpClient({ url: at.url, tenant: 'acme', nodeId: 'cron', apiKey: 'backend' }))
  onTestFinished(() => http.close())
  await doc.loaded
  const handles = {
    client,
    doc,
    undo: wrap(doc.undo),
    presence: wrap(doc.presence),
    events: wrap(documentEvents(doc)),
    access: wrap(doc.access),
    refused: wrap(doc.refused),
    notes,
    list: wrap(notes.find()),
    shared: wrap(sharedDocuments(client)),
    files,
    uploads: wrap(files.uploads),
    http,
    httpRefused: wrap(http.refused),
  }
  return { at, bare, handles }
}

function membersOf(handle: object): string[] {
  if (handle === Object.prototype) return []
  return [...new Set([...Object.getOwnPropertyNames(handle), ...membersOf(Object.getPrototypeOf(handle))])].sort()
}

test.each(Object.entries(wraps))('every member of every handle can be used behind %s', async (_, wrap) => {
  const { handles } = await start(wrap)
  const failures: string[] = []
  const use = async (name: string, handle: object, member: string): Promise<void> => {
    try {
      const value: unknown = Reflect.get(handle, member)
      if (typeof value === 'function')
        await value.call(handle, ...(/^(on|sub|sel)/.test(member) ? [() => {}, () => {}] : []))
    } catch (error) {
      // Most calls lack their arguments, and are refused for that.
      if (/private|Receiver/.test(String(error))) failures.push(`${name}.${member}: ${error}`)
    }
  }
  const all = Object.entries(handles).flatMap(([name, handle]) =>
    membersOf(handle).map((member) => [name, handle, member] as const),
  )
  const closing = all.filter(([, , member]) => member === 'close').reverse()
  for (const each of [...all.filter((one) => !closing.includes(one)), ...closing]) await use(...each)
  expect(failures).toEqual([])
  expect(all.length).toBeGreaterThan(80)
})

test.each(Object.entries(wraps))('an application works with handles behind %s', async (_, wrap) => {
  const { at, bare, handles } = await start(wrap)
  const { client, doc, undo, presence, access, list, shared, files, http } = handles
  expect(undo.canUndo).toBe(false)
  for (const title of ['Soup', 'Stew']) doc.change((root) => root.title.set(title))
  undo.undo()
  await doc.saved()
  expect(access.mayWrite()).toBe(true)
  expect((await http.get('note/1')).value).toEqual({ title: 'Soup' })
  await expect.poll(() => list.items.map(({ fields }) => fields.title)).toEqual(['Soup'])
  await expect.poll(() => shared.list.map(({ id }) => id)).toEqual(['note/1'])
  expect(await listVersions(doc)).toEqual([])
  const file = await files.add(doc, new Uint8Array([1, 2, 3]))
  await files.saved()
  expect((await files.read(doc, file)).size).toBe(3)
  const other = at.client('ann', { nodeId: 'phone' }).open('note/1', schema)
  presence.set({ at: 1 })
  await expect.poll(() => other.presence.others.size).toBe(1)
  // A client has one queue of files and one list, however it is wrapped.
  expect(openFiles(client)).toBe(openFiles(bare))
  expect(sharedDocuments(client)).toBe(sharedDocuments(bare))
})

test('handles offer nothing internal', async () => {
  const { doc, client, presence, access, files, uploads } = (await start()).handles
  const members = Object.entries({ doc, client, presence, access, files, uploads })
  expect(Object.fromEntries(members.map(([name, handle]) => [name, membersOf(handle).join(' ')]))).toEqual({
    doc: 'access change close durable history id isReady loaded onStatus presence ready refused root saved select snapshot status subscribe toJSON undo',
    client: 'close connectNow delete forget onStatus open status unsent',
    presence: 'as others set setPart state subscribe update',
    access: 'mayWrite reason role subscribe',
    files: 'add close read saved uploads url',
    uploads: 'discard list retry subscribe',
  })
})

test('handles have the tag by which Vue leaves objects alone', async () => {
  const { undo, refused, notes, httpRefused, ...stateful } = (await start()).handles
  for (const handle of Object.values(stateful)) expect(Object.prototype.toString.call(handle)).toBe('[object Joinery]')
})

test('console.log shows the data', async () => {
  const { doc, client } = (await start()).handles
  doc.change((root) => root.title.set('Soup'))
  expect(format(doc)).toBe("{ title: 'Soup' }")
  expect(format(new Proxy(doc, {}))).toBe("{ title: 'Soup' }")
  expect(format(client)).toContain('Joinery')
})
