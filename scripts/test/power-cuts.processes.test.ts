// Release test: random histories, also with the client of an earlier release, which is built from the history.
import { beforeAll, test } from 'vitest'
import type { Sdk } from '../../packages/client/test/live/computer.ts'
import { cutPowerAtRandom, seeds } from '../../packages/client/test/live/power-cuts.ts'
import { bundleRelease } from './bundle.ts'

const SDK = `
  export { createClient } from '@joinery/client'
  export { Bus } from '@joinery/client/browser/bus'
  export { localWriteAhead as pageWriteAhead } from '@joinery/client/browser/local-write-ahead'
  export { sharedStorage } from '@joinery/client/browser/shared-storage'
  export { defineSchema, list } from '@joinery/core'`

let released: Sdk

beforeAll(async () => {
  released = await import(
    `data:text/javascript;base64,${Buffer.from(await bundleRelease('6d19412f', SDK)).toString('base64')}`
  )
})

test.each(seeds)('no edit is lost or forked by crashes and power cuts, seed %i', (seed) => cutPowerAtRandom(seed))

test.each(seeds)('nor where a released client uses the same storage, seed %i', (seed) =>
  cutPowerAtRandom(seed, released),
)
