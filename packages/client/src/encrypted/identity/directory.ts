/** The server's append-only lists of identity entries, one per person. */
import { refuse } from '@joinery/http-client/common'
import type { ClientContext } from '../../document/context.ts'
import { request } from '../../requests/request.ts'
import { type Identity, readIdentities } from './identity-log.ts'

export interface Listing {
  readonly list: readonly string[]
  /** The verified identities, the current one last. */
  readonly identities: readonly Identity[]
}

export const isPerson = (who: string): boolean => /^(user|node):./.test(who)

export function checkPerson(who: string): void {
  if (!isPerson(who)) refuse('CLIENT_ARGUMENT', `expected a person such as "user:ben", got "${who}"`)
}

const pathOf = (who: string): string => `/identities/${encodeURIComponent(who)}`

export class Directory {
  readonly #context: ClientContext
  readonly #known = new Map<string, Listing>()
  readonly #recent = new Map<string, Promise<Listing>>()

  constructor(context: ClientContext) {
    this.#context = context
  }

  /** Fetches what is new in a person's list. */
  async read(who: string): Promise<Listing> {
    checkPerson(who)
    const known = this.#known.get(who)
    const from = Math.max(0, (known?.list.length ?? 0) - 1)
    const added = await this.#fetch(who, from)
    const continues = known !== undefined && added[0] === known.list[from]
    if (continues && added.length <= 1) return known
    const list = continues ? [...known.list.slice(0, from), ...added] : from === 0 ? added : await this.#fetch(who, 0)
    const listing = { list, identities: await readIdentities(who, list) }
    this.#known.set(who, listing)
    this.#recent.set(who, Promise.resolve(listing))
    return listing
  }

  /** Like `read`, but all documents share one request until `expire` is called. */
  recent(who: string): Promise<Listing> {
    const listing = this.#recent.get(who) ?? this.read(who)
    this.#recent.set(who, listing)
    return listing
  }

  expire(): void {
    this.#recent.clear()
  }

  /** Rejects with the problem `PRECONDITION_FAILED` if the list has grown since `after` was read. */
  async append(who: string, after: Listing, entries: readonly string[]): Promise<Listing> {
    await request(this.#context, 'POST', pathOf(who), { at: after.list.length, entries })
    return this.read(who)
  }

  async #fetch(who: string, from: number): Promise<readonly string[]> {
    return (await request<{ entries: string[] }>(this.#context, 'GET', `${pathOf(who)}?from=${from}`)).entries
  }
}
