/** Which changes are one undo step. */
import { defineSchema, list, lww } from '@joinery/core'
import { systemHost } from '@joinery/http-client/common'
import { expect, it } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import { client } from './support.ts'

const schema = defineSchema({ items: list<string>(), seen: lww<number>() })

it('every action is a step of its own, unless it is grouped', async () => {
  const { server } = await startServer()
  let nowMs = Date.now()
  const host = { ...systemHost, nowMs: () => nowMs }
  const doc = client(`http://127.0.0.1:${server.port}`, 'phone', { host }).open('plan', schema)
  await doc.loaded
  const { undo } = doc
  const add = (item: string, afterMs: number) => {
    nowMs += afterMs
    doc.change(({ items }) => items.push(item))
  }
  add('a', 0)
  add('b', 400)
  doc.change(({ seen }) => seen.set(1), { undo: false })
  add('c', 400)
  add('d', 600)
  undo.group(() => {
    add('e', 0)
    add('f', 600)
  })
  const steps: string[] = []
  while (undo.undo()) steps.push(doc.root.items.toJSON().join(''))
  expect(doc.root.seen.value).toBe(1)
  expect(steps).toEqual(['abcd', 'abc', 'ab', 'a', ''])
})
