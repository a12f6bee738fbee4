/** The configured limits of all tenants, kept in the store and shared by all its servers. */

import { settingKinds } from '../../values/setting-kinds.ts'
import { SharedValues, type SharedValuesOptions } from '../../values/shared-values.ts'
import {
  type LimitChange,
  type LimitName,
  type LimitSettings,
  limitNames,
  type TenantChange,
  type TenantLimits,
  type TenantSettings,
} from './types.ts'

/** The key of the default settings. No tenant has an empty name. */
const ALL = ''

type Stored = LimitSettings & {
  /** A blocked tenant's previous limits, restored when it is unblocked. */
  readonly beforeBlock?: LimitSettings | undefined
}

export class LimitBook {
  readonly #values: SharedValues
  #everybody: TenantLimits = {}
  readonly #own = new Map<string, TenantLimits>()

  constructor(options: Pick<SharedValuesOptions, 'store' | 'random'>) {
    this.#values = new SharedValues({ ...options, kind: settingKinds.limits })
    this.#values.watch(() => this.#apply())
  }

  refresh(): Promise<void> {
    return this.#values.refresh()
  }

  of(tenant: string): TenantLimits {
    return this.#own.get(tenant) ?? this.#everybody
  }

  list(): readonly TenantSettings[] {
    const names = [...this.#values.all.keys()].sort()
    return names.map((tenant) => ({ ...(tenant !== ALL && { tenant }), settings: this.#settings(tenant) }))
  }

  async set({ tenant = ALL, settings }: TenantChange): Promise<TenantSettings> {
    if (settings === undefined) throw new TypeError('expected limits in "settings", such as { documents: 100 }')
    for (const name of limitNames) check(name, settings[name])
    const unknown = Object.keys(settings).find((name) => !limitNames.includes(name as LimitName))
    if (unknown !== undefined) {
      throw new TypeError(`unknown tenant limit "${unknown}": expected one of ${limitNames.join(', ')}`)
    }
    await this.#values.change(tenant, (before) => {
      const changed = Object.entries({ ...parse(before), ...defined(settings) }).filter(([, max]) => max !== 'default')
      return textOf(Object.fromEntries(changed))
    })
    return { ...(tenant !== ALL && { tenant }), settings: this.#settings(tenant) }
  }

  /** Blocks a tenant by setting its connection and operation limits to 0, or restores its previous limits. */
  block(tenant: string, isBlocked: boolean): Promise<void> {
    return this.#values.change(tenant, (before) => {
      const { connections, operationsPerSecond, beforeBlock, ...others } = parse(before)
      const wasBlocked = connections === 0 && operationsPerSecond === 0
      if (!isBlocked) return wasBlocked ? textOf({ ...others, ...beforeBlock }) : before
      // The cast is safe because `JSON.stringify` omits undefined values.
      const had = beforeBlock ?? ({ connections, operationsPerSecond } as LimitSettings)
      return textOf({ ...others, connections: 0, operationsPerSecond: 0, beforeBlock: had })
    })
  }

  #settings(tenant: string): LimitSettings {
    const { beforeBlock: _, ...settings } = parse(this.#values.all.get(tenant))
    return settings
  }

  #apply(): void {
    const everybody = this.#settings(ALL)
    this.#everybody = limitsOf(everybody)
    this.#own.clear()
    for (const tenant of this.#values.all.keys()) {
      this.#own.set(tenant, limitsOf({ ...everybody, ...this.#settings(tenant) }))
    }
  }
}

const parse = (text = '{}'): Stored => JSON.parse(text) as Stored

/** Serializes settings, or returns undefined if empty. Allowing connections or operations unblocks the tenant. */
function textOf({ beforeBlock, ...settings }: Stored): string | undefined {
  const isBlocked = settings.connections === 0 && settings.operationsPerSecond === 0
  const text = JSON.stringify({ ...settings, ...(isBlocked && { beforeBlock }) })
  return text === '{}' ? undefined : text
}

function limitsOf(settings: LimitSettings): TenantLimits {
  return Object.fromEntries(Object.entries(settings).filter(([, max]) => typeof max === 'number'))
}

function defined(change: LimitChange): LimitChange {
  return Object.fromEntries(limitNames.filter((name) => change[name] !== undefined).map((name) => [name, change[name]]))
}

function check(name: LimitName, max: LimitChange[LimitName]): void {
  const isValid = max === null || max === undefined || max === 'default' || (Number.isSafeInteger(max) && max >= 0)
  if (!isValid) throw new RangeError(`the limit ${name} must be a non-negative integer, got ${typeof max} ${max}`)
}
