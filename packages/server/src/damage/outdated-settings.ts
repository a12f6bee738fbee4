/** The settings that were disabled because lost writes may have revived a revoked key or a removed rule. */

export interface Withdrawn {
  /** The last readable rules of each tenant, as JSON. They were replaced by an empty list. */
  readonly outdatedRules?: Readonly<Record<string, string>>
  /** The number of keys that were revoked. */
  readonly outdatedKeys?: number
}

/** Clears every tenant's access rules and revokes all API keys, modifying `values` in place. */
export function withdrawOutdatedSettings(values: Map<string, string>, nowMs: number): Withdrawn {
  const rules: [tenant: string, rules: string][] = []
  let outdatedKeys = 0
  for (const [name, value] of values) {
    if (name.startsWith('rules/') && value !== '[]') {
      rules.push([name.slice('rules/'.length), value])
      values.set(name, '[]')
    }
    const key = name.startsWith('key/') ? (JSON.parse(value) as { readonly revokedAt?: string }) : undefined
    if (key === undefined || key.revokedAt) continue
    values.set(name, JSON.stringify({ ...key, revokedAt: new Date(nowMs).toISOString() }))
    outdatedKeys += 1
  }
  return { outdatedRules: Object.fromEntries(rules), outdatedKeys }
}
