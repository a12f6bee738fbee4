/** What simulations with and without placement have in common. */
import { type ActorId, actorId, replicaId } from '@joinery/core'
import type { SimulationOptions } from './simulation-types.ts'

/** The options of a run, with defaults applied. */
export type RunOptions = Required<Omit<SimulationOptions, 'compression' | 'limits' | 'copies'>> & SimulationOptions

export const digestKey: Uint8Array = new Uint8Array(16).fill(7)

/** Returns a source of actor ids that never repeats one. */
export function actorIds(): (node: string) => ActorId {
  let count = 0
  return (node) => {
    count += 1
    const epoch = new Uint8Array(12)
    new DataView(epoch.buffer).setUint32(8, count)
    return actorId(replicaId(node), epoch)
  }
}

/** A hash of the events of a run. */
export class Trace {
  #hash = 0

  get text(): string {
    return this.#hash.toString(16).padStart(8, '0')
  }

  note(...numbers: readonly number[]): void {
    for (const number of numbers) this.#hash = (Math.imul(this.#hash ^ number, 0x0100_0193) + 0x9e37) >>> 0
  }
}

export function replayCommand(options: RunOptions): string {
  const { seed, scenario, mode, nodes, regions, loss, copies, documents, operations, seconds, limits } = options
  const words = [
    `npm run sim -- --seed ${seed} --scenario ${scenario} --nodes ${nodes} --regions ${regions}`,
    `--documents ${documents} --operations ${operations} --seconds ${seconds}`,
  ]
  if (loss > 0) words.push(`--loss ${loss}`)
  if (copies !== undefined) words.push(`--copies ${copies}`)
  if (mode === 'liveness') words.push('--mode liveness')
  if (limits?.foldBytesMin !== undefined) words.push('--fold')
  return words.join(' ')
}
