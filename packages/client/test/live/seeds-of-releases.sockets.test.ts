/** A device begins a document offline that the server has with the seed of a release before or after a migration. */
import {
  defineMigration,
  defineSchema,
  defineSeed,
  list,
  lww,
  orMap,
  richText,
  struct,
  text,
  tree,
} from '@joinery/core'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import type { Client } from '../../src/index.ts'
import { newOrigin, type Origin } from './origin.ts'
import { client, until } from './support.ts'

const todo = struct({ title: lww<string>(), done: lww<boolean>() })
const task = struct({ name: text(), status: lww<string>() })
const before = defineSchema({ title: lww<string>(), notes: lww<string>(), rows: list(todo), todos: list(todo) })
const after = defineSchema({
  title: lww<string>(),
  notes: text(),
  rows: list(task),
  tasks: list(task),
  outline: tree(task),
  byId: orMap(task),
})
const taskOf = ({ title = '', done = false }) => ({ name: title, status: done ? 'done' : 'open' })
defineMigration({ name: 'tasks', from: before, to: after }, (root, old) => {
  root.notes.insert(0, old.notes.value ?? '')
  for (const row of old.rows) {
    const { name, status } = taskOf(row.toJSON())
    root.rows.byId(row.id)?.name.insert(0, name)
    root.rows.byId(row.id)?.status.set(status)
  }
  for (const each of old.todos) {
    root.tasks.create(taskOf(each.toJSON()))
    root.outline.create(taskOf(each.toJSON()), { id: each.id })
    root.byId.set(`${each.title.value}`, taskOf(each.toJSON()))
  }
})

const TODOS = ['Plan', 'Pack', 'Go'].map((title) => ({ title, done: true }))
const first = defineSeed(before, (root) => {
  root.notes.set('Write here')
  for (const each of TODOS) for (const list of [root.rows, root.todos]) list.create(each)
})
const secondWith = (notes: string, todos = TODOS) =>
  defineSeed(after, (root) => {
    root.notes.insert(0, notes)
    for (const each of todos) {
      for (const records of [root.rows, root.tasks, root.outline]) records.create(taskOf(each))
      root.byId.set(each.title, taskOf(each))
    }
  })
const second = secondWith('Write here')

let url: string
let origin: Origin

beforeEach(async () => {
  url = `http://127.0.0.1:${(await startServer()).server.port}`
  origin = newOrigin(url)
  onTestFinished(origin.close)
})

const open = (from: Client, seed) => from.open('trip', seed.schema, { seed })

async function create(seed) {
  const doc = open(client(url, 'ben'), seed)
  await doc.loaded
  doc.change(({ title }) => title.set('Trip'))
  await doc.saved()
  return doc
}

async function editOffline(seed, edit) {
  const tab = origin.openTab({ url: closedUrl })
  const doc = open(tab, seed)
  await doc.ready
  doc.change(edit)
  await tab.close()
}

async function expectSaved(seed, notes: string, tasks: string[]) {
  const doc = open(origin.openTab(), seed)
  await doc.loaded
  await doc.saved()
  const other = open(client(url, 'cat'), seed)
  await other.loaded
  const { rows, tasks: listed, outline, byId } = other.toJSON()
  const shown = (records) => records.map(({ name, status }) => `${name} ${status}`)
  expect({
    notes: `${other.root.notes}`,
    rows: shown(rows),
    listed: shown(listed),
    outline: shown(outline).sort(),
    byId: shown(Object.values(byId)).sort(),
  }).toEqual({ notes, rows: tasks, listed: tasks, outline: tasks.toSorted(), byId: tasks.toSorted() })
}

describe('edits on the old seed', () => {
  function edit(root) {
    root.notes.set('Write here today')
    for (const records of [root.rows, root.todos]) {
      records.at(0).done.set(false)
      records.delete(1)
      records.create({ title: 'Rest' })
    }
  }
  const edited = ['Plan open', 'Go done', 'Rest open']

  it.each(['old', 'new'])('change the new seed, if the %s release connects first', async (release) => {
    await editOffline(first, edit)
    await create(second)
    if (release === 'old') {
      const tab = origin.openTab()
      const doc = open(tab, first)
      await until(() => doc.status.needsReload === true)
      await expect(doc.refused.retry()).rejects.toThrow('outdated')
      expect(doc.root.notes.value).toBe('Write here today')
      await tab.close()
    }
    await expectSaved(second, 'Write here today', edited)
  })

  it('bring along what they have changed, if the new seed lacks it', async () => {
    const seed = secondWith('', TODOS.slice(1))
    await editOffline(first, edit)
    await create(seed)
    await expectSaved(seed, 'Write here today', edited)
  })

  it('can be discarded in the old release', async () => {
    await editOffline(first, edit)
    await create(second)
    const doc = open(origin.openTab(), first)
    await until(() => doc.status.refused > 0)
    await doc.refused.discard()
    await expect.poll(() => doc.root.title.value).toBe('Trip')
    expect(doc.status).toMatchObject({ pending: 0, refused: 0 })
  })

  it('are saved by the old release if no migration concerns them', async () => {
    await editOffline(first, ({ title }) => title.set('Tour'))
    const doc = await create(second)
    await open(client(url, 'cat'), second).loaded
    doc.change(({ notes }) => notes.insert(0, '!'))
    await doc.saved()
    const old = open(origin.openTab(), first)
    await old.loaded
    await old.saved()
  })
})

it('edits on the old seed pass through several migrations, with those that the new release has added', async () => {
  const last = defineSchema({ ...after.fields, notes: richText(), steps: tree(task) })
  defineMigration({ name: 'steps', from: after, to: last }, (root, old) => {
    root.notes.insert(0, `${old.notes}`)
    for (const each of old.tasks) root.steps.create(each.toJSON())
  })
  const third = defineSeed(last, (root) => {
    root.notes.insert(0, 'Write here')
    for (const each of TODOS) root.steps.create(taskOf(each))
  })
  await editOffline(first, ({ notes, todos }) => {
    notes.set('Write here today')
    todos.at(0).done.set(false)
    todos.delete(1)
  })
  await editOffline(third, ({ title }) => title.set('Tour'))
  const doc = await create(third)
  const own = open(origin.openTab(), third)
  await own.loaded
  await own.saved()
  await expect.poll(() => `${doc.root.notes}`).toBe('Write here today')
  await expect.poll(() => doc.toJSON().steps).toMatchObject([{ name: 'Plan', status: 'open' }, { name: 'Go' }])
})

describe('edits on the new seed', () => {
  it('do not wait for a migration that concerns other fields', async () => {
    const broken = defineSchema(after.fields)
    defineMigration({ name: 'broken', from: before, to: broken }, (_, old) => {
      if (old.notes.value) throw new Error('broken')
    })
    const seed = defineSeed(broken, ({ notes }) => notes.insert(0, 'Write here'))
    const doc = await create(first)
    await editOffline(seed, ({ title }) => title.set('Tour'))
    open(origin.openTab(), seed)
    await expect.poll(() => doc.root.title.value).toBe('Tour')
  })

  it.each(['migrated', 'unmigrated'])('change the old seed of a document that is %s', async (state) => {
    await editOffline(second, (root) => {
      root.notes.set('Type here today')
      for (const records of [root.rows, root.tasks]) {
        records.at(0).status.set('open')
        records.delete(1)
      }
      const [plan, pack] = root.outline
      plan.status.set('open')
      root.outline.delete(pack.id)
      root.byId.get('Plan').status.set('open')
      root.byId.delete('Pack')
    })
    await create(first)
    if (state === 'migrated') await open(client(url, 'dan'), second).loaded
    await expectSaved(second, 'Type here today', ['Plan open', 'Go done'])
  })
})
