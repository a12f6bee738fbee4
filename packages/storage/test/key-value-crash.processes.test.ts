import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { keyValueStore } from '../src/key-value.ts'
import { filesIn } from './crash/files.mjs'
import { killCases, processes } from './crash/kill-cases.ts'

const folder = join(temporaryDirectory(), 'crash')
mkdirSync(folder)

describe('a killed process that keeps its data in files', () => {
  killCases({
    kills: { usual: 3, soak: 30 },
    // With short limits the kills hit records of several files, and data that is written anew, too.
    start: processes((dice) => ({
      kind: 'key-value',
      options: { folder, limits: { valueLengthMax: 1000 << dice(8), journalRecordsMax: 10 << dice(6) } },
    })),
    open: () => keyValueStore(filesIn(folder)),
  })
})
