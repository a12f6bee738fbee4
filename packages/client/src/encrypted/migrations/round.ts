/** Computes the next round of repairs, and submits it as a migration of the carrier. */
import { type FieldSpecs, HybridClock, readChangeRecord } from '@joinery/core'
import { inTurns } from '@joinery/core/internal'
import { nextRound, type Round } from '@joinery/core/internal/forward-rounds'
import { randomBytes } from '@noble/hashes/utils.js'
import { INCARNATION } from '../content/parts.ts'
import { replay, type Step } from '../content/replay.ts'
import type { Bridge } from '../document/bridge.ts'
import { envelopeMigration } from '../document/migrate.ts'

const ACTOR_EPOCH_BYTES = 12

/**
 * Returns false if the device must look again, because another one may have won the round with fewer edits.
 * @param onRound is told whether restoring a deleted record would need another round.
 */
export async function submitRound<S extends FieldSpecs>(
  bridge: Bridge<S>,
  migrate: (id: string, change: Uint8Array) => Promise<void>,
  onRound: (isWaiting: boolean) => void,
): Promise<boolean> {
  const { carrier, inbox, options, outbox, plaintext } = bridge
  const { sealer } = outbox
  if (sealer === undefined || outbox.unsealed.length > 0) return false
  const parts = inbox.accepted.map(({ part }) => part).filter((part) => !plaintext.failures.has(part))
  const [snapshot, version, { incarnation }] = [carrier.doc.snapshot(), carrier.doc.version(), carrier.doc]
  const { doc } = carrier
  const { number, changes, isWaiting } = await roundAfter(bridge, replay(parts).steps)
  onRound(isWaiting)
  if (changes.length === 0) return true
  const migration = envelopeMigration(sealer, number, changes.map(readChangeRecord))
  // This device cannot read the round that has the number, and so cannot tell what is still missing.
  if (migration.isDone({ version: () => version, incarnation })) return true
  if (!bridge.canMaintain) return false
  if (bridge.unconfirmed && !((await bridge.unconfirmed.confirm()) && doc === carrier.doc)) return false
  await migrate(options.id, migration.change(snapshot))
  await bridge.expect(() => migration.isDone(carrier.doc))
  return false
}

function roundAfter<S extends FieldSpecs>(bridge: Bridge<S>, steps: readonly Step[]): Promise<Round> {
  const { clock, host } = bridge.options.context
  const start = steps.findLastIndex(({ part }) => part.kind === 'snapshot') + 1
  const log = steps.map(({ bytes }) => bytes)
  const work = nextRound({
    parts: log.slice(0, start),
    changes: log.slice(start),
    like: bridge.plaintext.doc,
    incarnation: INCARNATION,
    clock: new HybridClock(clock.nowMs),
    epoch: randomBytes(ACTOR_EPOCH_BYTES),
    onError: (error) => bridge.report(error as Error),
  })
  return inTurns(work, clock.nowMs, () => new Promise((resolve) => host.setTimer(0, resolve)))
}
