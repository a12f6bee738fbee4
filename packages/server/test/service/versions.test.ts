// Integration test: many random inputs.
/** A document can be read as it was at every version that the server keeps. */
import type { JsonValue } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { DocumentType } from '../../src/types.ts'
import { testService } from '../http/harness.ts'

const caller = { tenant: 't', node: 'n' }

/** A value of each type that can follow those of smaller numbers. */
const values: Readonly<Record<DocumentType, (n: number) => JsonValue>> = {
  lww: (n) => ({ n }),
  mvreg: (n) => n,
  orset: (n) => [n % 3, 'always'],
  gset: (n) => Array.from({ length: n + 1 }, (_, i) => i),
  '2pset': (n) => [n],
  gcounter: (n) => n,
  pncounter: (n) => (n % 2 === 0 ? n : -n),
  bcounter: (n) => n % 4,
  ewflag: (n) => n % 2 === 0,
  dwflag: (n) => n % 2 === 1,
  ormap: (n) => ({ [`key${n % 3}`]: n }),
  rga: (n) => [n, 'end'],
  text: (n) => `${n} 😀 bottles`,
  doc: (n) => ({ title: { type: 'lww', value: n }, notes: { type: 'text', value: `about ${n}` } }),
}

type Step = 'write' | 'delete' | 'restart' | { readonly keepVersions: number }

const steps = fc.array(
  fc.oneof(
    { weight: 12, arbitrary: fc.constant<Step>('write') },
    { weight: 1, arbitrary: fc.constantFrom<Step>('delete', 'restart') },
    { weight: 1, arbitrary: fc.record({ keepVersions: fc.nat(6) }) },
  ),
  { minLength: 5, maxLength: 40 },
)

test.each(Object.keys(values) as DocumentType[])('%s shows each version as it was', async (type) => {
  await fc.assert(
    fc.property(steps, async (run) => {
      const store = memoryStore()
      const limits = { historyVersionsMin: Number.POSITIVE_INFINITY }
      let service = testService(store, limits)
      /** What a reader saw when the version was the newest. */
      let seen = new Map<number, JsonValue>()
      for (const [n, step] of (['write', ...run, 'write'] as Step[]).entries()) {
        if (step === 'write') {
          await service.put(caller, 'd', { type, value: values[type](n) })
          const { version, value } = await service.get(caller, 'd')
          seen.set(version, value)
        } else if (step === 'restart') service = testService(store, limits)
        else if (step === 'delete') {
          await service.remove(caller, 'd').catch(() => undefined)
          seen = new Map()
        } else await service.compact({ scope: {}, ...step })
      }
      const head = await store.head({ tenant: 't', id: 'd' })
      const { version: newest = 0, compactedVersion = 0 } = head ?? {}
      for (let version = 1; version <= newest; version += 1) {
        const found = service.get(caller, 'd', { version })
        if (seen.has(version) && version >= compactedVersion) {
          expect(await found).toMatchObject({ type, version, value: seen.get(version) })
        } else await expect(found).rejects.toMatchObject({ code: 'VERSION_GONE' })
      }
      await expect(service.get(caller, 'd', { version: newest + 1 })).rejects.toMatchObject({ code: 'VERSION_UNKNOWN' })
    }),
    { numRuns: 20 },
  )
})
