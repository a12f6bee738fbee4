// Release test: moves documents of 10 MB and more.
/** The calls behind `joinery backup`, `restore` and `compact`, with large documents. */
import { Doc } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { type DocumentHead, type StoredSnapshot, unfinishedValue } from '@joinery/sync'
import { expect, test } from 'vitest'
import { RESTORE_HEADER } from '../../src/cloudflare/admin/wire.ts'
import { adminOf } from './admin-calls.ts'
import { edit, insertion, PATIENT, schema, startTenant } from './sizes.ts'

const key = { tenant: 'acme', id: 'a' }

test('a full document is compacted, backed up and restored, beside one that is too large', PATIENT, async () => {
  const [source, target] = [await startTenant(), await startTenant()]
  await edit(source.open('a'), ({ body }) => body.append('€'.padEnd(12_000_000, 'z')))
  await source.workerd.restart()
  await source.operate('a', insertion(1))
  const read = adminOf(source)
  await read('control', { command: 'compact', keepVersions: 0 })
  const [head, snapshot] = [await read<DocumentHead>('head', key), await read<StoredSnapshot>('snapshot', key)]
  expect(snapshot.version).toBe(2)

  const larger = Doc.load(snapshot.bytes, { schema, actor: newActor('other') })
  larger.change(({ body }) => body.append('z'.repeat(13_000_000)))
  const write = adminOf(target, { [RESTORE_HEADER]: 'run' })
  await write('describe')
  await write('begin', 'backup')
  for (const [id, bytes] of Object.entries({ a: snapshot.bytes, b: larger.snapshot() })) {
    await write(
      'importDocument',
      { head: { ...head, key: { ...key, id } }, snapshot: { ...snapshot, bytes }, log: [] },
      { arrival: 'kept' },
    )
  }
  await write('setValue', unfinishedValue)
  expect((await target.request('GET', 'docs/a')).status).toBe(200)
  expect((await target.request('GET', 'docs/b')).status).toBe(413)
  expect((await adminOf(target)<StoredSnapshot>('snapshot', { ...key, id: 'b' })).version).toBe(2)
  expect((await target.request('DELETE', 'docs/b')).status).toBeLessThan(300)
  expect([...source.trouble(), ...target.trouble()]).toEqual([])
})
