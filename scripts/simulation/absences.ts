/** Long absences: days pass while some machines are cut off, and the server removes what has expired. */
import { choose, type Step } from './history.ts'
import { scheduler } from './runtime/scheduler.ts'
import type { Page } from './world/page.ts'
import type { World } from './world/world.ts'

const HOUR_MS = 3_600_000
/** Longer than receipts are kept, then nearly as long as history, holds and deleted content, then longer than those. */
const DAYS = [2, 25, 40, 40]
/** Long enough for a sweep, and for connections to recover from their timeouts. */
const AWAKE_MS = 3_000

export async function passDays({ ledger, backEnd }: World, _: Page, { choices }: Step): Promise<string> {
  const days = choose(DAYS, choices[1])!
  backEnd.daysPassed += days
  ledger.hasPurged ||= backEnd.daysPassed > 30
  // One sweep purges deleted content, and that of the next day removes the purge from the log.
  for (const hours of [24 * days - 26, 26]) {
    scheduler.skip(hours * HOUR_MS)
    await scheduler.pass(AWAKE_MS)
  }
  return `${days}`
}
