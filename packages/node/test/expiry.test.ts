/** Nodes purge expired content by themselves, which costs no edit and undoes no deletion. */
import { type Doc, lww, orMap, struct, text } from '@joinery/core'
import { expect, test } from 'vitest'
import type { JoineryNode } from '../src/index.ts'
import { converged, testNetwork, value } from './nodes.ts'

const DAY_MS = 86_400_000
const people = (doc: Doc) => doc.field('people', orMap(struct({ name: lww(), notes: text() })))
const stores = (node: JoineryNode) => node.read('team', (doc) => Buffer.from(doc.snapshot()).includes('Called'))

/** Two nodes with one record. `expire` cuts `b` off, and waits until `a` has deleted and purged the record. */
async function start() {
  const network = testNetwork()
  let aheadMs = 0
  const wallMs = () => Date.now() + aheadMs
  const a = await network.start({ node: 'a', wallMs, limits: { expirySweepMs: 20 } })
  const b = await network.start({ node: 'b', wallMs })
  b.join(a.status().address)
  await a.edit('team', (doc) => people(doc).set('cy', { name: 'Cy', notes: 'Called.' }))
  await converged([a, b], 'team')
  async function expire(): Promise<void> {
    b.isIsolated = true
    expect(await stores(a)).toBe(true)
    aheadMs += 31 * DAY_MS
    await expect.poll(() => stores(a)).toBe(false)
  }
  function reconnect(): void {
    b.isIsolated = false
    b.doorbell('a')
  }
  return { a, b, expire, reconnect, remove: () => a.edit('team', (doc) => people(doc).delete('cy')) }
}

test('a node purges a document that nobody edits, and a peer restores the record that it has edited', async () => {
  const { a, b, expire, reconnect, remove } = await start()
  b.isIsolated = true
  await remove()
  await expire()
  await b.edit('team', (doc) => people(doc).get('cy')?.notes.append(' Wants 20.'))
  reconnect()
  await expect.poll(() => value(a, 'team')).toEqual({ people: { cy: { name: 'Cy', notes: 'Called. Wants 20.' } } })
})

test('a purge does not bring back a document that a peer has deleted meanwhile', async () => {
  const { a, b, expire, reconnect, remove } = await start()
  await remove()
  await converged([a, b], 'team')
  await expire()
  await b.delete('team')
  reconnect()
  await expect.poll(() => [a.documents(), b.documents()]).toEqual([[], []])
})
