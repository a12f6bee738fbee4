import { expect, test } from 'vitest'
import { exportKeeperOf } from '../../src/features/formats/export-keeper.ts'
import { exportLimits } from '../../src/features/history/limits.ts'
import { caller, DAY_MS, everythingIn, historyServer, MINUTE_MS } from './history-server.ts'

const GONE = { code: 'VERSION_GONE' }

function exporting(options?: Parameters<typeof historyServer>[0]) {
  const server = historyServer(options)
  async function keep(at?: number) {
    const { incarnation, version } = await server.service.get(caller, 'plan')
    return exportKeeperOf(server.service).keep({ tenant: 'acme', id: 'plan', incarnation, version: at ?? version })
  }
  return { ...server, keep }
}

test('a version stays for 30 days after its last export, however many edits follow', async () => {
  const { write, keep, overrun, read, clock, sweep } = exporting()
  clock.nowMs += MINUTE_MS
  const version = await write('exported')
  expect(await keep()).toEqual({ status: 'kept', untilMs: Date.UTC(2030, 1, 1) })
  for (let day = 1; day <= 30; day += 1) {
    await overrun()
    clock.nowMs += DAY_MS
    await sweep()
    expect(await read(version)).toBe('exported')
  }
  expect(await keep(version)).toMatchObject({ status: 'kept' })
  clock.nowMs += 30 * DAY_MS
  await sweep()
  expect(await read(version)).toBe('exported')
  clock.nowMs += DAY_MS
  await sweep()
  await expect(read(version)).rejects.toMatchObject(GONE)
})

test('exports change neither the list of versions nor the choice of checkpoints', async () => {
  const lists = []
  for (const exports of [false, true]) {
    const { write, keep, clock, list, versions } = exporting({ historyLimits: { namedVersionsMax: 1 } })
    for (let n = 1; n <= 20; n += 1) {
      await write(n)
      if (exports) await keep()
      if (n === 5) await versions.name(caller, 'plan', { name: 'Approved' })
      clock.nowMs += MINUTE_MS
    }
    lists.push(await list())
  }
  expect(lists[0]?.length).toBeGreaterThan(5)
  expect(lists[1]).toEqual(lists[0])
})

test('at the limit, earlier exports keep their versions until they expire', async () => {
  const { write, keep, read, clock, store } = exporting()
  for (let n = 1; n <= exportLimits.exportedVersionsMax; n += 1) {
    await write(n)
    expect(await keep()).toMatchObject({ status: 'kept' })
  }
  const before = await everythingIn(store)
  expect(await keep()).toMatchObject({ status: 'kept' })
  expect(await everythingIn(store)).toBe(before)
  await write('one more')
  expect(await keep()).toEqual({ status: 'not-kept', reason: expect.stringContaining('100 versions') })
  expect(await read(1)).toBe(1)
  clock.nowMs += 31 * DAY_MS
  expect(await keep()).toMatchObject({ status: 'kept' })
})

test('a name outlives the export, and deleting a name leaves the export', async () => {
  const { write, keep, overrun, read, clock, sweep, versions } = exporting()
  const version = await write('exported')
  await keep()
  await overrun()
  await versions.name(caller, 'plan', { name: 'Draft', version })
  await versions.remove(caller, 'plan', { version })
  await versions.name(caller, 'plan', { name: 'Final', version })
  clock.nowMs += 40 * DAY_MS
  await sweep()
  expect(await read(version)).toBe('exported')
})

test.each(['purge', 'deletion'])('a %s removes the content', async (how) => {
  const { write, keep, service, store } = exporting()
  await write('secret')
  await keep()
  await write('public')
  if (how === 'purge') await service.compact({ scope: {}, keepVersions: 0 })
  else await service.remove(caller, 'plan', undefined)
  expect(await everythingIn(store)).not.toContain('exported')
  if (how === 'purge') expect(await everythingIn(store)).not.toContain('secret')
})

test('nothing is kept without history, or once the version is compacted', async () => {
  const none = exporting({ historyLimits: { checkpointKeptMs: 0 } })
  await none.write('first')
  expect(await none.keep()).toEqual({ status: 'not-kept', reason: expect.stringContaining('no history') })
  const late = exporting()
  await late.write('first')
  await late.overrun()
  expect(await late.keep(1)).toEqual({ status: 'not-kept', reason: expect.stringContaining('compacted') })
})
