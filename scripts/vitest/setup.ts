/** Runs before each test file. */
import * as fc from 'fast-check'
import { expect } from 'vitest'
import { historySeed } from '../../packages/testing/src/runs.ts'
import { registerCleanups } from './cleanup.ts'
import { compareBytesAtOnce } from './compare-bytes.ts'
import { recordCpuTime } from './cpu-time.ts'
import { guardTestsOf } from './guards.ts'
import { leaveCloud } from './no-cloud.ts'
import { kindOf } from './test-files.ts'

recordCpuTime()
leaveCloud()
guardTestsOf(kindOf(expect.getState().testPath ?? ''))
// A failure must be repeatable. Only a soak draws new seeds.
if (process.env.JOINERY_SEED || !process.env.JOINERY_SOAK) fc.configureGlobal({ seed: historySeed })
registerCleanups()
compareBytesAtOnce()
