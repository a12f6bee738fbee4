import { join } from 'node:path'
import { describe, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { sqliteStore } from '../src/sqlite.ts'
import { testStore } from '../src/testing.ts'

const directory = temporaryDirectory()
const soak = process.env.JOINERY_SOAK !== undefined

testStore({
  name: 'sqlite',
  runner: { describe, test },
  // So few that the log is read from its indexes and from behind them.
  open: (place) => sqliteStore({ path: join(directory, `${place}.sqlite`), limits: { youngEntriesMax: 7 } }),
  supports: { persistence: true, singleOwner: true, manyOwners: 'it has one owner' },
  random: { seed: 1, runs: soak ? 500 : 6, steps: 150 },
})

testStore({
  name: 'sqlite with a journal',
  runner: { describe, test },
  open(place) {
    const limits = { youngEntriesMax: 7, journalBytesMax: 16_384 }
    return sqliteStore({ path: join(directory, `${place} with a journal.sqlite`), journal: true, limits })
  },
  supports: { persistence: true, singleOwner: true, manyOwners: 'it has one owner' },
  random: { seed: 2, runs: soak ? 500 : 6, steps: 150 },
})
