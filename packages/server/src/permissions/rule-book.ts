/** The rules of all tenants: kept in the store, one value per tenant, and held in memory. */
import { ServerError } from '../errors.ts'
import { settingKinds } from '../values/setting-kinds.ts'
import { SharedValues, type SharedValuesOptions } from '../values/shared-values.ts'
import { type RuleKey, type TenantRule, type TenantRules, unknownRules } from './tenant-rules.ts'

/** Reads and changes the stored access rules of all tenants. */
export interface RuleBook extends TenantRules {
  /** Adds a rule, replacing any with the same `documents` and `who`. Throws `LIMIT_EXCEEDED`. */
  set(tenant: string, rule: TenantRule): Promise<void>
  /** Removes a rule. Returns false if it does not exist. */
  remove(tenant: string, rule: RuleKey): Promise<boolean>
  /** Loads changes made by other servers. Reads only one small value if nothing has changed. */
  refresh(): Promise<void>
}

export interface RuleBookOptions extends Pick<SharedValuesOptions, 'store' | 'random'> {
  readonly onWarning?: (message: string, cause: unknown) => void
}

/** The sentinel value returned for rules whose record is damaged. It is never stored. */
export const lostRules = 'lost'

const RULES_MAX = 1_000

class StoredRules implements RuleBook {
  readonly #values: SharedValues
  /** The parsed rules by tenant. Unchanged lists keep their identity, so cached permissions stay valid. */
  readonly #rules = new Map<string, readonly TenantRule[]>()

  constructor(options: RuleBookOptions) {
    this.#values = new SharedValues({ ...options, kind: settingKinds.rules })
    this.#values.watch((tenant) => {
      try {
        this.#rules.set(tenant, parse(this.#values.all.get(tenant)))
      } catch (cause) {
        // Fail closed: having no rules would let everybody create documents, and the previous rules may allow too much.
        this.#rules.set(tenant, unknownRules)
        options.onWarning?.(`the rules of tenant ${JSON.stringify(tenant)} cannot be read and grant no access`, cause)
      }
    })
  }

  of(tenant: string): readonly TenantRule[] | undefined {
    return this.#rules.get(tenant)
  }

  set(tenant: string, rule: TenantRule): Promise<void> {
    return this.#values.change(tenant, (before) => {
      const others = parse(before).filter((other) => !isSame(other, rule))
      if (others.length >= RULES_MAX) throw new ServerError('LIMIT_EXCEEDED', `at most ${RULES_MAX} rules are allowed`)
      return JSON.stringify([...others, rule])
    })
  }

  async remove(tenant: string, rule: RuleKey): Promise<boolean> {
    let isThere = false
    await this.#values.change(tenant, (before) => {
      const others = parse(before).filter((other) => !isSame(other, rule))
      isThere = others.length < parse(before).length
      if (before === lostRules) return '[]'
      // Store the list even if it is empty, because without a rule list everybody may create documents.
      return isThere ? JSON.stringify(others) : before
    })
    return isThere
  }

  refresh(): Promise<void> {
    return this.#values.refresh()
  }

  watch(onChange: (tenant: string) => void): () => void {
    return this.#values.watch(onChange)
  }
}

const parse = (text = '[]'): readonly TenantRule[] =>
  text === lostRules ? unknownRules : (JSON.parse(text) as readonly TenantRule[])

const isSame = (a: RuleKey, b: RuleKey): boolean => a.documents === b.documents && a.who === b.who

export async function openRuleBook(options: RuleBookOptions): Promise<RuleBook> {
  const rules = new StoredRules(options)
  await rules.refresh()
  return rules
}
