/** Edits that belong together are one entry of the history. */
import { expect, test } from 'vitest'
import { caller, historyServer } from './history-server.ts'

const start = () => historyServer({ limits: { historyVersionsMin: Number.POSITIVE_INFINITY } })

test('a long session is one entry, and not one on each page', async () => {
  const at = start()
  await at.service.put({ ...caller, node: 'ben' }, 'plan', { type: 'pncounter', value: 1, idempotency: undefined })
  const ops = Array.from({ length: 600 }, () => ({ type: 'increment' }))
  for (const _ of [1, 2]) {
    await at.service.ops(caller, 'plan', { type: 'pncounter', ops, since: { version: 0 }, idempotency: undefined })
  }
  const page = await at.service.history?.read(caller, 'plan', { limit: 1 })
  expect(page).toMatchObject({ entries: [{ version: 1_201, changes: 1_200 }], next: 2 })
})

test('what several people edit at the same time is one entry on request', async () => {
  const at = start()
  for (const [i, node] of [...'ababcab-c-a'].entries()) {
    at.clock.nowMs += node === '-' ? 10_000 : 100
    if (node !== '-') await at.write(i, { ...caller, node })
  }
  const shown = async (together: boolean) => {
    const page = await at.service.history?.read(caller, 'plan', { limit: 100, together })
    return page?.entries.map((entry) => [(entry.authors ?? [entry]).map(({ node }) => node).join(''), entry.changes])
  }
  expect(await shown(false)).toHaveLength(9)
  expect(await shown(true)).toEqual([
    ['a', 1],
    ['c', 1],
    ['abc', 7],
  ])
})
