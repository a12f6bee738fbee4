/** The tests that run inside workerd. Node lists them by name, and the Worker runs each in an object of its own. */
import { durableObjectStore, type ObjectStorage, r2Files } from '../../src/durable-object.ts'
import { type TestRunner, testFileStore, testStore } from '../../src/testing.ts'
import { cases, type Platform } from './cases.ts'

/** Lets a test have several stores in one object, by giving the tables of each another prefix. */
function renamed(storage: ObjectStorage, prefix: string): ObjectStorage {
  return {
    sql: {
      exec: (query, ...bindings) => storage.sql.exec(query.replaceAll('joinery_', prefix), ...bindings),
      get databaseSize() {
        return storage.sql.databaseSize
      },
    },
    transactionSync: (run) => storage.transactionSync(run),
    sync: () => storage.sync(),
  }
}

/** Returns the tests by name. `platform` is called only while one of them runs. */
export function collectTests(platform: () => Platform, seed = 1): Map<string, () => Promise<void>> {
  const tests = new Map<string, () => Promise<void>>()
  const path: string[] = []
  const add = (name: string, run: () => Promise<void>) => tests.set([...path, name].join(' > '), run)
  const runner: TestRunner = {
    describe(name, define) {
      path.push(name)
      define()
      path.pop()
    },
    test: Object.assign(add, { skip: () => undefined }),
  }
  const places = new Map<string, ObjectStorage>()
  testStore({
    name: 'Durable Object',
    runner,
    open(place) {
      const { storage } = platform()
      if (!places.has(place)) places.set(place, places.size === 0 ? storage : renamed(storage, `other${places.size}_`))
      return durableObjectStore(places.get(place)!)
    },
    supports: { persistence: true, singleOwner: true, manyOwners: 'an object has one instance' },
    random: { seed, runs: 5, steps: 150 },
  })
  testFileStore({ name: 'R2', runner, open: async (place) => r2Files(platform().bucket, `${place}/`), isShared: true })
  for (const [name, run] of Object.entries(cases)) add(`platform > ${name}`, () => run(platform()))
  return tests
}
