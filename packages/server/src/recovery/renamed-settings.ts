/**
 * A setting with a corrupted name is no longer listed under its prefix, which could leave the server open. Finding it
 * requires a scan of all values (one per uploaded file), so this module decides when a scan is needed.
 */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { allKinds, hasExpired } from '../values/setting-kinds.ts'

export type HostValue = Awaited<ReturnType<Store['values']>>[number]

export class RenamedSettings {
  /** The values found under each prefix by the previous read. */
  readonly #listed = new Map<string, readonly HostValue[]>()
  #isSuspected = true

  /** Whether a full scan is needed: at startup, while there is damage, and after a setting has disappeared. */
  needsSearch(prefix: string, found: readonly HostValue[], nowMs: number): boolean {
    if (!allKinds.some((kind) => kind.isGuarded && kind.prefix === prefix)) return false
    const before = this.#listed.get(prefix) ?? []
    this.#listed.set(prefix, found)
    const names = new Set(found.map(({ name }) => name))
    this.#isSuspected ||= before.some((one) => !names.has(one.name) && !hasExpired(one, nowMs))
    return this.#isSuspected
  }

  /** Records the result of a full scan. `damaged` holds the names of all damaged values. */
  searched(damaged: readonly string[]): void {
    this.#isSuspected = damaged.some((name) => !name.startsWith(ownValuePrefix))
  }
}
