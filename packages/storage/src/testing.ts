/**
 * The conformance test suites for `Store` and `FileStore` adapters.
 *
 * ```ts
 * import { describe, test } from 'vitest'
 *
 * testStore({
 *   name: 'sqlite',
 *   runner: { describe, test },
 *   open: (place) => sqliteStore({ path: join(directory, place) }),
 *   supports: { persistence: true, singleOwner: true, manyOwners: 'a file has one owner' },
 * })
 * ```
 *
 * They work with `describe` and `test` from vitest, `node:test` or mocha.
 */
import type { FileStore, Store } from '@joinery/sync'
import type { CaseContext, StoreCapabilities, StoreCase } from './testing/case.ts'
import { commitCases } from './testing/commit-cases.ts'
import { compactionCases } from './testing/compaction-cases.ts'
import { enumerationCases } from './testing/enumeration-cases.ts'
import { fileStoreCases } from './testing/file-store-cases.ts'
import { forgetCases } from './testing/forget-cases.ts'
import { importCases } from './testing/import-cases.ts'
import { incarnationCases } from './testing/incarnation-cases.ts'
import { listingCases } from './testing/listing-cases.ts'
import { logCases } from './testing/log-cases.ts'
import { closeCases, reopenCases } from './testing/open-cases.ts'
import { ownerCases } from './testing/owner-cases.ts'
import { raceCases } from './testing/race-cases.ts'
import { type RunPlace, randomRun } from './testing/random-runs.ts'
import { receiptCases, valueCases } from './testing/receipt-and-value-cases.ts'

export type { StoreCapabilities }

/** The part of a test framework that the suite calls. */
export interface TestRunner {
  /** Defines a group of tests, like `describe` of Vitest or `node:test`. */
  readonly describe: (name: string, define: () => void) => unknown
  /** Defines a test. `skip` is used for capabilities that the store lacks. */
  readonly test: {
    (name: string, run: () => Promise<void>): unknown
    skip(name: string, run: () => Promise<void>): unknown
  }
}

/** Options of `testStore`. */
export interface TestStoreOptions {
  /** The adapter's name, used in test titles. */
  readonly name: string
  /** The `describe` and `test` functions of your test framework. */
  readonly runner: TestRunner
  /**
   * Opens the store named `place` (letters, digits and hyphens). A new name must give an empty store. A known name is
   * reopened either after its store was closed, or while it is still open to test locking.
   */
  readonly open: (place: string) => Promise<Store>
  /** The optional guarantees that the store gives, which decide the tests that apply. */
  readonly supports: StoreCapabilities
  /** Randomized tests that compare the store with a reference model. Default: 40 runs of 150 steps from seed 1. */
  readonly random?: { readonly seed: number; readonly runs: number; readonly steps: number }
}

const groups: Readonly<Record<string, readonly StoreCase[]>> = {
  commits: commitCases,
  races: raceCases,
  incarnations: incarnationCases,
  logs: logCases,
  listings: listingCases,
  compaction: compactionCases,
  receipts: receiptCases,
  values: valueCases,
  enumeration: enumerationCases,
  imports: importCases,
  'forgetting, if implemented': forgetCases,
  closing: closeCases,
  reopening: reopenCases,
  owners: ownerCases,
}

/** Defines the suite for one adapter. */
export function testStore(options: TestStoreOptions): void {
  const { name, runner, supports, random = { seed: 1, runs: 40, steps: 150 } } = options
  const places = placesOf(options)
  runner.describe(`store contract: ${name}`, () => {
    for (const [group, cases] of Object.entries(groups)) {
      runner.describe(group, () => {
        for (const one of cases) defineCase(runner, supports, one, () => places.run(one))
      })
    }
    runner.test(`${random.runs} random runs agree with the model`, async () => {
      for (let i = 0; i < random.runs; i += 1) await randomRun(places.openForRun, random.seed + i, random.steps)
    })
  })
}

function defineCase(
  { test }: TestRunner,
  supports: StoreCapabilities,
  { name, needs }: StoreCase,
  run: () => Promise<void>,
): void {
  const able = needs === undefined || supports[needs]
  if (able === true) test(name, run)
  else test.skip(`${name} (${able})`, run)
}

interface Places {
  readonly run: (one: StoreCase) => Promise<void>
  readonly openForRun: () => Promise<RunPlace>
}

/** Gives each test case its own store location, and closes any stores that it leaves open. */
function placesOf({ open, supports }: TestStoreOptions): Places {
  let count = 0
  const nextPlace = () => {
    count += 1
    return `place-${count}`
  }
  return {
    async run(one) {
      const place = nextPlace()
      const opened: Store[] = []
      const openAt = async (where: string) => {
        const store = await open(where)
        opened.push(store)
        return store
      }
      try {
        const context: CaseContext = {
          store: await openAt(place),
          async reopen() {
            await Promise.all(opened.map((store) => store.close()))
            return openAt(place)
          },
          openAgain: () => openAt(place),
          openOther: () => openAt(nextPlace()),
        }
        await one.run(context)
      } finally {
        await Promise.all(opened.map((store) => store.close()))
      }
    },
    async openForRun() {
      const place = nextPlace()
      let store = await open(place)
      const reopen = async () => {
        await store.close()
        store = await open(place)
        return store
      }
      return { store, reopen: supports.persistence === true ? reopen : undefined, close: () => store.close() }
    },
  }
}

/** Options of `testFileStore`. */
export interface TestFileStoreOptions {
  /** The adapter's name, used in test titles. */
  readonly name: string
  /** The `describe` and `test` functions of your test framework. */
  readonly runner: TestRunner
  /** Opens the file store named `place` (letters, digits and hyphens). A new name must give an empty store. */
  readonly open: (place: string) => Promise<FileStore>
  /** Whether the same store can be opened several times, with all instances sharing its data. */
  readonly isShared: boolean
}

/** Defines the suite for one `FileStore` adapter. */
export function testFileStore({ name, runner, open, isShared }: TestFileStoreOptions): void {
  runner.describe(`contract of files: ${name}`, () => {
    for (const [i, { name: sentence, run }] of fileStoreCases.entries()) {
      runner.test(sentence, async () => {
        const opened: FileStore[] = []
        const openPlace = async (): Promise<FileStore> => {
          const store = await open(`place-${i}`)
          opened.push(store)
          await store.prepare?.()
          return store
        }
        try {
          await run({ store: await openPlace(), other: isShared ? openPlace : undefined })
        } finally {
          await Promise.all(opened.map((store) => store.close()))
        }
      })
    }
  })
}
