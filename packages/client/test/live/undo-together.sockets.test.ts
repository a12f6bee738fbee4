import { defineSchema, orMap, pnCounter } from '@joinery/core'
import { expect, it } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import { client } from './support.ts'

const schema = defineSchema({ votes: orMap(pnCounter()) })

it('clients correct a counter that both have restored at the same time', async () => {
  const { server } = await startServer()
  const docs = ['ann', 'ben'].map((name) => client(`http://127.0.0.1:${server.port}`, name).open('poll', schema))
  const totals = () => docs.map((doc) => doc.toJSON().votes?.a)
  await Promise.all(docs.map((doc) => doc.loaded))
  docs[0]?.change(({ votes }) => votes.set('a', 5))
  await expect.poll(totals).toEqual([5, 5])
  for (const doc of docs) {
    const { undo } = doc
    doc.change(({ votes }) => votes.delete('a'))
    undo.undo()
    doc.change(({ votes }) => votes.open('a').increment())
  }
  await expect.poll(totals).toEqual([7, 7])
})

// The order of the names decides whose restoration a correction removes.
it.each(['ann', 'zoe'])('a counter keeps its total when %s discards a refused restoration', async (name) => {
  let isRefusing = false
  const { server } = await startServer({
    policy: ({ action, principal }) => action !== 'write' || principal.node !== name || !isRefusing || 'not now',
  })
  const [own, other] = [client(server.url, name).open('poll', schema), client(server.url, 'ben').open('poll', schema)]
  const docs = [own, other]
  const totals = () => docs.map((doc) => doc.toJSON().votes?.a)
  await Promise.all(docs.map((doc) => doc.loaded))
  own.change(({ votes }) => votes.set('a', 5))
  await expect.poll(totals).toEqual([5, 5])
  for (const doc of docs) doc.undo.group(() => doc.change(({ votes }) => votes.delete('a')))
  await Promise.all(docs.map((doc) => doc.saved()))

  isRefusing = true
  for (const doc of docs) doc.undo.undo()
  other.change(({ votes }) => votes.set('marker', 1))
  await expect.poll(() => own.status.refused > 0 && own.root.votes.has('marker')).toBe(true)
  isRefusing = false
  await own.refused.discard()
  await own.saved()
  await expect.poll(totals).toEqual([5, 5])
})
