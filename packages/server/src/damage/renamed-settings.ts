/**
 * A setting whose name is damaged is no longer listed under its prefix, and without it the server may let anybody in.
 * Only reading all values finds it. There is one for each file, so this decides when that is necessary.
 */
import { ownValuePrefix, type Store } from '@joinery/sync'
import { tokenLifeMsMax } from '../access/token-life.ts'

export type HostValue = Awaited<ReturnType<Store['values']>>[number]

export const SIGN_OUT = 'sign-out/'
/** The settings whose absence lets somebody in. */
export const GUARDED: readonly string[] = ['rules/', 'key/', SIGN_OUT]

export class RenamedSettings {
  /** What each prefix had when it was read last. */
  readonly #listed = new Map<string, readonly HostValue[]>()
  #isSuspected = true

  /** True at the start, while there is damage, and when a setting has disappeared. */
  needsSearch(prefix: string, found: readonly HostValue[], nowMs: number): boolean {
    if (!GUARDED.includes(prefix)) return false
    const before = this.#listed.get(prefix) ?? []
    this.#listed.set(prefix, found)
    const names = new Set(found.map(({ name }) => name))
    const hasExpired = ({ value }: HostValue): boolean => prefix === SIGN_OUT && Number(value) < nowMs - tokenLifeMsMax
    this.#isSuspected ||= before.some((one) => !names.has(one.name) && !hasExpired(one))
    return this.#isSuspected
  }

  /** @param damaged the names of all damaged values. */
  searched(damaged: readonly string[]): void {
    this.#isSuspected = damaged.some((name) => !name.startsWith(ownValuePrefix))
  }
}
