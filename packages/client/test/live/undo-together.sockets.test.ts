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
