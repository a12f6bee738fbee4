import { type Commit, type Store, StoreError } from '@joinery/sync'
import { DamageableStore } from './damageable-store.ts'
import { Gate, Lane } from './lane.ts'
import { scheduler } from './scheduler.ts'

const DELAY_MS_MAX = 3
const WRITES = new Set<PropertyKey>(['commit', 'setValue', 'compact'])

/** A store that outlives its processes. Calls take time, so a crash can come before or after their effect. */
export class Disk {
  /** A `flaky` disk fails some writes, of which some have taken effect. */
  condition: 'healthy' | 'flaky' | 'full' = 'healthy'
  readonly writes = new Gate()
  readonly contents: DamageableStore
  #isContinuous = true

  constructor(storeId?: string) {
    this.contents = new DamageableStore(storeId)
  }

  /** Returns an empty disk with the same store id. As with a copied file, its first user has to take a new actor. */
  replacement(): Disk {
    const disk = new Disk(this.contents.store.identity.storeId)
    disk.#isContinuous = false
    return disk
  }

  open(onCommit?: (commit: Commit) => void): Store {
    const continuous = this.#isContinuous
    this.#isContinuous = true
    const [reads, writes] = [new Lane(DELAY_MS_MAX), new Lane(DELAY_MS_MAX, this.writes)]
    const results = new Lane(DELAY_MS_MAX)
    const call = async (isWrite: boolean, isDeletion: boolean, run: () => unknown) => {
      await (isWrite ? writes : reads).turn()
      if (isWrite && !isDeletion && this.condition === 'full') throw new StoreError('STORE_FULL', 'the disk is full')
      if (isWrite) this.#failAtRandom('STORE_IO')
      const result = await run()
      await results.turn()
      if (isWrite) this.#failAtRandom('STORE_UNKNOWN')
      return result
    }
    return new Proxy(this.contents.store, {
      get(store, name) {
        if (name === 'identity') return { ...store.identity, continuous }
        if (name === 'close') return () => writes.turn()
        const member: unknown = Reflect.get(store, name)
        if (typeof member !== 'function') return member
        return (...args: unknown[]) =>
          call(WRITES.has(name), name === 'setValue' && args[1] === undefined, async () => {
            const result: unknown = await member.apply(store, args)
            if (name === 'commit') onCommit?.(args[0] as Commit)
            return result
          })
      },
    })
  }

  #failAtRandom(code: 'STORE_IO' | 'STORE_UNKNOWN'): void {
    if (this.condition === 'flaky' && scheduler.random.below(8) === 0) throw new StoreError(code, 'write failed')
  }
}
