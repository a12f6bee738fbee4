/** Lists on a device that edits, offline, documents that it has never loaded or has loaded long ago. */
import { collection } from '@joinery/client'
import { defineSchema, defineSeed, lww, pnCounter, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import { startProxy } from '../../../client/test/support/proxy.ts'
import { startTeam } from './team.ts'

const schema = defineSchema({ name: text(), votes: pnCounter(), status: lww<string>() })
const seed = defineSeed(schema, ({ votes }) => votes.increment(1))
const options = { schema, seed, fields: ['name', 'votes', 'status'] } as const
const OFTEN = { interval: 2 }

test.each([
  { copy: 'never loaded', name: 'Plan B' },
  { copy: 'stale', name: 'Plan B' },
  { copy: 'up to date', name: 'Plan B!' },
  { copy: 'newer than the list', name: 'Plan B!' },
])('counts add up, and texts keep their content, if the copy is $copy', async ({ copy, name }) => {
  const at = await startTeam()
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const medium = memoryMedium()
  const limits = { connectRetryMsMin: 10, connectRetryMsMax: 20 }
  const start = () => at.client('ben', { url: line.url, limits, storage: memoryStore({ medium }) })
  let client = start()
  const boards = () => collection(client, 'board/', options)
  const load = async (): Promise<void> => {
    const doc = boards().open('1')
    await doc.loaded
    await expect.poll(() => doc.toJSON(), OFTEN).toEqual(theirs.toJSON())
    await doc.close()
  }
  const list = async (): Promise<void> => {
    const all = boards().find()
    await expect.poll(() => all.items, OFTEN).toMatchObject([{ fields: theirs.toJSON() }])
    all.close()
  }
  const theirs = collection(at.client('anna'), 'board/', options).open('1')
  const write = async (words: string, status: string): Promise<void> => {
    theirs.change((root) => {
      root.name.append(words)
      root.votes.increment(2)
      root.status.set(status)
    })
    await theirs.saved()
  }
  await theirs.loaded
  await write('Plan', 'open')
  if (copy === 'stale') await load()
  if (copy === 'newer than the list') await list()
  await write(' B', 'done')
  if (copy !== 'newer than the list') await list()
  if (copy === 'up to date' || copy === 'newer than the list') await load()

  line.cut()
  await expect.poll(() => client.status.online, OFTEN).toBe(false)
  const popular = () => boards().find({ where: { votes: { from: 6 } } })
  let shown = popular()
  const doc = boards().open('1')
  await doc.ready
  doc.change((root) => {
    root.votes.increment(1)
    root.name.append('!')
  })
  const fields = { name, votes: 6, status: 'done' }
  const row = { id: 'board/1', fields }
  await expect.poll(() => shown.items, OFTEN).toEqual([row])

  await client.close()
  client = start()
  shown = popular()
  await expect.poll(() => shown.items, OFTEN).toEqual([row])

  line.restore()
  await expect.poll(() => theirs.root.votes.value, OFTEN).toBe(6)
  await expect.poll(() => shown.items, OFTEN).toEqual([{ ...row, fields: { ...fields, name: `${theirs.root.name}` } }])
})

test('an offline list has a document that was saved without any list, until the server has omitted it', async () => {
  const at = await startTeam()
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const medium = memoryMedium()
  const start = () => at.client('ben', { url: line.url, storage: memoryStore({ medium }) })
  const first = start()
  for (const id of ['board/1', 'board/2']) {
    const doc = first.open(id, schema)
    await doc.loaded
    doc.change(({ status }) => status.set('open'))
    await doc.saved()
  }
  await first.close()
  const visit = async (isLive: boolean, ids: string[]): Promise<void> => {
    if (isLive) line.restore()
    else line.cut()
    const client = start()
    const list = collection(client, 'board/', { schema, fields: ['status'] }).find()
    await expect.poll(() => [list.isLive, list.items.map(({ id }) => id)], OFTEN).toEqual([isLive, ids])
    list.close()
    await client.close()
  }
  await visit(false, ['board/1', 'board/2'])
  await at.call('backend', 'DELETE', 'docs/board%2F1')
  await visit(true, ['board/2'])
  await visit(false, ['board/2'])
})
