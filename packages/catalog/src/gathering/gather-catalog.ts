/** Sends each read and write to the owners of its shards, and merges their results. */
import type { Sharding, TokenContext } from '@joinery/node'
import { type Gatherer, type Procedure, singleRule, viewPlacement } from '@joinery/node/internal'
import { CatalogError } from '../errors.ts'
import { checkId, checkMetadata } from '../model/checks.ts'
import { mergeConflicts } from '../model/conflicts.ts'
import { type EntryKey, kinds, membershipKey } from '../model/kinds.ts'
import { documentOf, documents, PATTERN, shardOf } from '../model/shards.ts'
import { parseQuery } from '../query/parse.ts'
import { onlyId, type QueryPage, type QueryRequest } from '../query/query.ts'
import type { Catalog } from '../types.ts'
import { checkWrites } from '../writer.ts'
import { type Operations, operationsOf, type Write } from './operations.ts'
import { mergeStretches } from './search.ts'
import type { GatheredCatalog, GatheredPage } from './types.ts'

/** Returns the controls of a catalog's shards. Throws `PLACEMENT_INVALID` unless it was started with `placement`. */
export function catalogSharding(catalog: Catalog): Sharding {
  return viewPlacement(operationsOf(catalog).gatherer, singleRule(PATTERN, documents))
}

/**
 * Returns a catalog that answers for all shards, whichever nodes store them. Within `catalogTokens(catalog).run`, pass
 * the context that the operation receives.
 */
export function gatherCatalog(catalog: Catalog, context?: TokenContext): GatheredCatalog {
  return new Gathering(catalog, context)
}

class Gathering implements GatheredCatalog {
  readonly #catalog: Catalog
  readonly #operations: Operations
  readonly #gatherer: Gatherer
  readonly #context: TokenContext | undefined

  constructor(catalog: Catalog, context: TokenContext | undefined) {
    this.#catalog = catalog
    this.#operations = operationsOf(catalog)
    this.#gatherer = this.#operations.gatherer
    this.#context = context
  }

  add: GatheredCatalog['add'] = (entry, metadata = {}, options = {}) =>
    this.#write({ verb: 'add', entry, metadata, options })

  update: GatheredCatalog['update'] = (entry, metadata, options = {}) =>
    this.#write({ verb: 'update', entry, metadata, options })

  remove: GatheredCatalog['remove'] = (entry, options = {}) => this.#write({ verb: 'remove', entry, options })

  async #write(write: Write): ReturnType<GatheredCatalog['add']> {
    const { limits } = this.#catalog
    if (this.#gatherer.isSharded) {
      // The owner could not see what is lost in JSON.
      checkId(write.entry.id, limits)
      if (write.verb !== 'remove') checkMetadata(write.metadata, limits)
    }
    try {
      return await this.#gatherer.ask(this.#operations.write, documentFor(write.entry), write, this.#context)
    } catch (error) {
      if (error instanceof CatalogError && error.code === 'CATALOG_NOT_FOUND') this.#gatherer.requireNoLoss()
      throw error
    }
  }

  batch: GatheredCatalog['batch'] = async (writes, options = {}) => {
    if (!this.#gatherer.isSharded) return await this.#catalog.batch(writes, options)
    checkWrites(writes, this.#catalog.limits)
    const byDocument = Map.groupBy(writes.entries(), ([, write]) => documentFor(write))
    const argumentFor = (some: readonly string[]) => ({
      writes: some.flatMap((each) => byDocument.get(each) ?? []),
      options,
    })
    const gathered = await this.#gatherer.gather(
      this.#operations.batch,
      [...byDocument.keys()],
      argumentFor,
      this.#context,
    )
    const numbered = this.#gatherer.whole(gathered).flat()
    const outcomes = numbered.sort(([a], [b]) => a - b).map(([, outcome]) => outcome)
    if (outcomes.some((each) => 'code' in each && each.code === 'CATALOG_NOT_FOUND')) this.#gatherer.requireNoLoss()
    return outcomes
  }

  get: GatheredCatalog['get'] = async (entry, { explain = false } = {}) => {
    const found = await this.#gatherer.ask(this.#operations.get, documentFor(entry), { entry, explain }, this.#context)
    if (found === undefined) this.#gatherer.requireNoLoss()
    return found
  }

  query: GatheredCatalog['query'] = async ({ changed, partial = false, ...request }) => {
    const unanswered: string[] = []
    const page = this.#gatherer.isSharded ? await this.#search(request, unanswered) : this.#catalog.query(request)
    const items = changed ? await this.#withLastWrites(page.items, unanswered) : page.items
    return { ...page, items, ...this.#gatherer.incomplete(unanswered, partial) }
  }

  #search(request: QueryRequest, unanswered: string[]): Promise<QueryPage> {
    const { limits } = this.#catalog
    const id = onlyId(parseQuery(request.q ?? '', limits))
    const searched = request.kind === undefined ? kinds : [request.kind]
    const needed = id === undefined ? documents : [...new Set(searched.map((kind) => documentFor({ kind, id })))]
    return mergeStretches(request, limits, (search) => {
      const left = unanswered.length === 0 ? needed : needed.filter((document) => !unanswered.includes(document))
      return this.#gather(this.#operations.search, left, search, unanswered)
    })
  }

  async #withLastWrites(items: QueryPage['items'], unanswered: string[]): Promise<GatheredPage['items']> {
    const keys = items.map(({ kind, id }) => ({ kind, id }))
    const found = await this.#gather(this.#operations.lastWrites, [...new Set(keys.map(documentFor))], keys, unanswered)
    const byEntry = new Map(found.flat().map(({ changed, ...entry }) => [membershipKey(entry), { changed }]))
    return items.map((item) => ({ ...item, ...byEntry.get(membershipKey(item)) }))
  }

  conflicts: GatheredCatalog['conflicts'] = async ({ limit: wanted, cursor, partial = false } = {}) => {
    const { queryLimitDefault, queryLimitMax } = this.#catalog.limits
    const limit = Math.min(wanted ?? queryLimitDefault, queryLimitMax)
    const unanswered: string[] = []
    const pages = await this.#gather(this.#operations.conflicts, documents, { limit, cursor }, unanswered)
    return { ...mergeConflicts(pages, limit), ...this.#gatherer.incomplete(unanswered, partial) }
  }

  totals: GatheredCatalog['totals'] = async ({ partial = false } = {}) => {
    const unanswered: string[] = []
    const parts = await this.#gather(this.#operations.totals, documents, null, unanswered)
    const [snapshots = 0, images = 0] = kinds.map((kind) => parts.reduce((sum, { entries }) => sum + entries[kind], 0))
    const versions = parts.flatMap((part) => Object.entries(part.versions)).sort(([a], [b]) => (a < b ? -1 : 1))
    const digest = this.#gatherer.isSharded
      ? this.#gatherer.digests.digestWith(parts.flatMap((part) => part.digest ?? []))
      : this.#catalog.node.status().replication.digest
    const totals = { entries: { snapshots, images }, versions: Object.fromEntries(versions), digest }
    return { ...totals, ...this.#gatherer.incomplete(unanswered, partial) }
  }

  watch: GatheredCatalog['watch'] = (watcher) => this.#operations.follower.watch(watcher)

  /** Returns the results of the owners, and adds the documents without one to `unanswered`. */
  async #gather<A, R>(
    procedure: Procedure<A, R>,
    some: readonly string[],
    argument: A,
    unanswered: string[],
  ): Promise<R[]> {
    const gathered = await this.#gatherer.gather(procedure, some, () => argument, this.#context)
    unanswered.push(...gathered.unanswered)
    return gathered.answers.map(({ result }) => result)
  }
}

function documentFor(entry: EntryKey): string {
  return documentOf(shardOf(entry))
}
