/** Runs before each test file. */
import fc from 'fast-check'
import { expect } from 'vitest'
import { historySeed } from '../../packages/testing/src/runs.ts'
import { registerCleanups } from './cleanup.ts'
import { compareBytesAtOnce } from './compare-bytes.ts'
import { refuseProcesses, refuseSockets } from './guards.ts'
import { kindOf } from './test-files.ts'

const kind = kindOf(expect.getState().testPath ?? '')
if (kind === 'unit') refuseSockets()
if (kind === 'unit' || kind === 'sockets') refuseProcesses()
// A failure must be repeatable. Only a soak draws new seeds.
if (process.env.JOINERY_SEED || !process.env.JOINERY_SOAK) fc.configureGlobal({ seed: historySeed })
registerCleanups()
compareBytesAtOnce()
