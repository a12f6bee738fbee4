/** A store that is restored from the backup of a damaged one is no more open than the original. */
import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openKeyRing } from '@joinery/server'
import type { Store } from '@joinery/sync'
import { expect, test } from 'vitest'
import { openSignOuts } from '../../server/src/access/sign-outs.ts'
import { openRuleBook } from '../../server/src/permissions/rule-book.ts'
import { withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const SIGNED_OUT_MS = Date.now() - 1_000
const partsOf = (store: Store) => ({
  store,
  random: (bytes: number) => randomBytes(bytes),
  now: Date.now,
  nowMs: Date.now,
})

/** Only the tenant `acme` has rules. */
async function write(store: Store): Promise<void> {
  for (const tenant of ['acme', 'open']) {
    const entries = [{ change: Uint8Array.of(1), attributes: '{}' }]
    const life = { incarnation: 'life', attributes: '{}', entries }
    await store.commit({ key: { tenant, id: 'salaries' }, kind: 'begin', expectedVersion: 0, ...life })
  }
  await (await openRuleBook(partsOf(store))).set('acme', { documents: '*', who: 'group:finance', role: 'writer' })
  await (await openKeyRing(partsOf(store))).create({ tenant: 'acme', name: 'the only key' })
  await (await openSignOuts({ ...partsOf(store), nowMs: () => SIGNED_OUT_MS })).add({ tenant: 'acme', who: 'user:eve' })
}

/** Changes the first letter of a text in the store, and restores its backup. */
async function restoredWithout(text: string) {
  const directory = temporaryDirectory()
  const [path, file] = [join(directory, 'data.sqlite'), join(directory, 'backup.jsonl')]
  await withStore(`sqlite:${path}`, write)
  const content = readFileSync(path, 'latin1')
  expect(content).toContain(text)
  writeFileSync(path, content.replaceAll(text, `z${text.slice(1)}`), { encoding: 'latin1', flag: 'r+' })
  expect((await joineryHere(['backup', '--store', `sqlite:${path}`, file])).code).toBe(3)
  const store = `sqlite:${join(directory, 'restored.sqlite')}`
  const { code, stderr } = await joineryHere(['restore', file, '--store', store])
  expect([code, stderr]).toEqual([3, expect.stringContaining('Left out the damaged setting')])
  return { directory, file, store, stderr }
}

const rulesOf = (store: string) =>
  withStore(store, async (opened) => {
    const book = await openRuleBook(partsOf(opened))
    return { acme: book.of('acme'), open: book.of('open') }
  })

test('lost rules close their tenant', async () => {
  const { directory, file, store, stderr } = await restoredWithout('group:finance')
  expect(stderr).toContain('empty rule list: "acme".')
  expect(await rulesOf(store)).toEqual({ acme: [], open: undefined })
  const imported = await joineryHere(['import', file, '--store', `sqlite:${join(directory, 'other.sqlite')}`])
  expect(imported).toMatchObject({ code: 0, stderr: expect.stringContaining('Left out the damaged setting') })
  const next = await joineryHere(['backup', '--store', store, '-'])
  expect([next.code, next.stdout]).toEqual([0, expect.not.stringContaining('left-out')])
})

test('a setting whose name is damaged closes every tenant that has no rules', async () => {
  const { store } = await restoredWithout('rules/acme')
  expect(await rulesOf(store)).toEqual({ acme: [], open: [] })
})

test('without its only key, the server still requires one', async () => {
  const { store, stderr } = await restoredWithout('the only key')
  expect(stderr).toContain('joinery keys create')
  const verdict = await withStore(store, async (opened) =>
    (await openKeyRing(partsOf(opened))).check(undefined, 'acme'),
  )
  expect(verdict).toEqual({ verdict: 'unknown' })
  expect((await joineryHere(['keys', 'list', '--store', store])).stdout).toContain('lost to damage')
})

test.each([String(SIGNED_OUT_MS), 'sign-out/'])('a lost sign-out still revokes older tokens (%#)', async (text) => {
  const { store } = await restoredWithout(text)
  await withStore(store, async (opened) => {
    const signOuts = await openSignOuts(partsOf(opened))
    const isRevoked = (issuedAtMs: number) => signOuts.concerns({ tenant: 'acme', subject: 'user:eve', issuedAtMs }, 0)
    expect([isRevoked(SIGNED_OUT_MS - 1), isRevoked(Date.now() + 1)]).toEqual([true, false])
  })
})
