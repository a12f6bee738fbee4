// Release test: many random histories.
import { test } from 'vitest'
import type { Dice } from '../src/testing/random.ts'
import { storePages } from './indexeddb/browser.ts'
import { dump, restore } from './indexeddb/raw.ts'
import { openIn } from './indexeddb/remote-store.ts'
import { changeByte, expectDamageNoticed, fill, pick } from './random-damage.ts'

const { newPage } = storePages()

/** The fields of records, except those of their keys, which the browser keeps apart. */
const FIELDS: Readonly<Record<string, readonly string[]>> = {
  heads: ['version', 'incarnation', 'attributes', 'snapshotVersion', 'compactedVersion', 'checksum'],
  log: ['incarnation', 'attributes', 'change', 'checksum'],
  snapshots: ['version', 'incarnation', 'attributes', 'bytes', 'checksum'],
  receipts: ['requestHash', 'answer', 'expiresAtMs', 'checksum'],
}

function changed(dice: Dice, value: unknown): unknown {
  if (typeof value === 'number') return value + 1 + dice(3)
  const isText = typeof value === 'string'
  const bytes = isText ? Buffer.from(value, 'latin1') : Buffer.from((value as { bytes: string }).bytes, 'hex')
  changeByte(dice, bytes)
  return isText ? bytes.toString('latin1') : { bytes: bytes.toString('hex') }
}

test('after random damage to IndexedDB every read is right or fails', { timeout: 600_000 }, async () => {
  const page = await newPage()
  const store = await openIn(page, { name: 'intact' })
  await fill(store)
  await store.close()
  const intact = await dump(page, 'intact')
  let copies = 0
  await expectDamageNoticed({
    rounds: 12,
    intact: () => openIn(page, { name: 'intact' }),
    async damage(dice) {
      const copy = structuredClone(intact)
      const at = pick(dice, Object.keys(FIELDS))
      const entries = copy.stores[at]!.entries as { key: unknown; value: Record<string, unknown> }[]
      const entry = pick(dice, entries)
      const field = (at === 'log' || at === 'snapshots') && dice(4) === 0 ? undefined : pick(dice, FIELDS[at]!)
      if (field === undefined) entries.splice(entries.indexOf(entry), 1)
      else entry.value[field] = changed(dice, entry.value[field])
      copies += 1
      const name = `damaged-${copies}`
      await restore(page, name, copy)
      return { what: `${at} ${entry.key} ${field ?? 'lost'}`, open: () => openIn(page, { name }) }
    },
  })
})
