/** Creates an index for the first search that needs it, and keeps it for later ones. */
import { textQueryOf } from '@joinery/query/internal/text-search'
import { type Opened, type Principal, SessionRefusal } from '@joinery/sync'
import type { ServiceParts } from '../../api/assemble.ts'
import { asSessionRefusal } from '../../documents/session-refusal.ts'
import type { DocumentSearch, ListRequest, SearchAnswer } from '../../session-documents.ts'
import type { PolicyDoor } from '../../types.ts'
import type { Directories } from '../lists/directories.ts'
import { refusing } from '../lists/shared-query.ts'
import { searchLimits } from './limits.ts'
import { LiveSearch } from './live-search.ts'
import { type Asked, readableMatches } from './readable-matches.ts'
import { SearchIndex } from './search-index.ts'

interface Held {
  readonly name: string
  readonly tenant: string
  readonly index: SearchIndex
  holders: number
  usedMs: number
}

export class Searches implements DocumentSearch {
  readonly #parts: ServiceParts
  readonly #directories: Directories
  /** The least recently used index comes first. */
  readonly #indexes = new Map<string, Held>()

  constructor(parts: ServiceParts, directories: Directories) {
    this.#parts = parts
    this.#directories = directories
  }

  async read(principal: Principal, request: ListRequest, offset = 0): Promise<SearchAnswer> {
    const asked = this.#check(principal, request, 'http', offset)
    const held = await this.#hold(principal.tenant, request)
    try {
      return await readableMatches(held.index, asked)
    } finally {
      this.#release(held)
    }
  }

  async open(principal: Principal, request: ListRequest): Promise<Opened> {
    const parts = this.#parts
    try {
      const asked = this.#check(principal, request, 'session', 0)
      const held = await this.#hold(principal.tenant, request)
      const own = { names: Object.keys(request.query.fields), release: () => this.#release(held) }
      const document = new LiveSearch(held.index, { ...parts, ...asked, ...own, handle: parts.registry.newHandle() })
      return { document, known: 0, knownCheck: 0, isLacking: false }
    } catch (error) {
      throw asSessionRefusal(error, parts.sessionLimits)
    }
  }

  review(tenant?: string): void {
    for (const held of this.#indexes.values()) {
      if (tenant === undefined || tenant === held.tenant) for (const each of held.index.listeners) each.changed()
    }
  }

  /** Drops the indexes that nobody has used for long, and retries documents that could not be read. */
  sweep(): void {
    const oldestMs = this.#parts.nowMs() - searchLimits.idleMsMax
    for (const held of this.#indexes.values()) {
      if (held.holders === 0 && held.usedMs < oldestMs) this.#drop(held)
      else held.index.retry()
    }
  }

  /** Drops a fraction of the indexes that are not in use. */
  evict(fraction: number): void {
    const unused = this.#unused()
    for (const held of unused.slice(0, Math.floor(unused.length * fraction))) this.#drop(held)
  }

  stop(): void {
    for (const held of this.#indexes.values()) this.#drop(held)
  }

  #check(principal: Principal, { query }: ListRequest, door: PolicyDoor, offset: number): Asked {
    const { permissions, gate, scheduler } = this.#parts
    const { search, limit = searchLimits.resultsDefault } = query
    if (offset + limit > searchLimits.resultsMax) {
      throw new SessionRefusal('payload_too_large', `a search has at most ${searchLimits.resultsMax} results`)
    }
    const checked = refusing(() => textQueryOf(search?.text ?? '', query))
    return { permissions, gate, scheduler, principal, door, query: checked, offset, limit }
  }

  async #hold(tenant: string, { prefix, query: { fields, search } }: ListRequest): Promise<Held> {
    const name = JSON.stringify([tenant, prefix, fields, search?.in])
    let held = this.#indexes.get(name)
    if (held === undefined) {
      this.#makeRoomIn(tenant)
      const own = { directories: this.#directories, hasRoom: () => this.#hasRoom() }
      const index = new SearchIndex({ ...this.#parts, ...own, tenant, prefix, fields, searched: search?.in })
      held = { name, tenant, index, holders: 0, usedMs: 0 }
    }
    this.#indexes.delete(name)
    this.#indexes.set(name, held)
    held.holders += 1
    try {
      await held.index.current()
      return held
    } catch (error) {
      this.#release(held)
      if (held.holders === 0) this.#drop(held)
      throw error
    }
  }

  #release(held: Held): void {
    held.holders -= 1
    held.usedMs = this.#parts.nowMs()
  }

  #makeRoomIn(tenant: string): void {
    const { indexesMax } = searchLimits
    if ([...this.#indexes.values()].filter((held) => held.tenant === tenant).length < indexesMax) return
    const unused = this.#unused().find((held) => held.tenant === tenant)
    if (unused !== undefined) this.#drop(unused)
    else throw new SessionRefusal('payload_too_large', `a tenant can have at most ${indexesMax} kinds of open searches`)
  }

  #hasRoom(): boolean {
    let units = 0
    for (const { index } of this.#indexes.values()) units += index.text.units
    if (units < searchLimits.unitsMax) return true
    const [unused] = this.#unused()
    if (unused !== undefined) this.#drop(unused)
    return unused !== undefined
  }

  #unused(): Held[] {
    return [...this.#indexes.values()].filter(({ holders }) => holders === 0)
  }

  #drop({ name, index }: Held): void {
    this.#indexes.delete(name)
    index.close()
  }
}
