/** Applies deltas from other nodes. All deltas in a request are checked before the first is applied. */
import type { ActorId } from '@joinery/core'
import type { JoineryNode } from '@joinery/node'
import { ReplicationError } from '@joinery/sync/replication'
import { CatalogError } from '../errors.ts'
import type { CatalogLimits } from '../limits.ts'
import { mapErrors } from '../map-errors.ts'
import { documentOf } from '../model/shards.ts'
import type { ShardDocuments } from '../shard-documents.ts'
import { type AdmissionOptions, type AdmittedDelta, admitDelta, timeMaxMicros } from './admit.ts'

/** The outcome of applying a batch of deltas. */
export interface Applied {
  /** The number of deltas that changed the catalog and are durable. */
  readonly applied: number
  /** The number of deltas that were already known and are durable. */
  readonly stale: number
  /** Names of changes that were not stored because a dependency is missing. Send it first, then resend them. */
  readonly waiting: readonly string[]
}

export interface DeltaApplierOptions {
  readonly node: Pick<JoineryNode, 'submit' | 'status'>
  readonly documents: ShardDocuments
  readonly limits: CatalogLimits
  readonly wallMs: () => number
}

type Outcome = 'applied' | 'stale' | 'waiting'

export class DeltaApplier {
  readonly counts = { applied: 0, stale: 0, waiting: 0, refused: 0 }
  readonly #options: DeltaApplierOptions

  constructor(options: DeltaApplierOptions) {
    this.#options = options
  }

  async apply(deltas: readonly unknown[]): Promise<Applied> {
    try {
      return await this.#apply(deltas)
    } catch (error) {
      if (error instanceof CatalogError) this.counts.refused += deltas.length
      throw error
    }
  }

  async #apply(deltas: readonly unknown[]): Promise<Applied> {
    const { limits, wallMs } = this.#options
    if (deltas.length > limits.deltasPostMax) {
      throw new CatalogError('CATALOG_DELTA_MALFORMED', `a request can contain at most ${limits.deltasPostMax} deltas`)
    }
    const options = { limits, timeMaxMicros: timeMaxMicros(wallMs()), checked: new Map() }
    const admitted = deltas.map((delta, at) => this.#admit(delta, at, options))
    const changes = new Map(admitted.map((delta) => [delta.change, delta]))
    for (const delta of changes.values()) this.#checkAuthors(delta)
    const outcomes = new Map(
      await Promise.all(
        [...changes.values()].map(
          async (delta): Promise<[string, Outcome]> => [delta.change, await this.#submit(delta)],
        ),
      ),
    )
    const counts = { applied: 0, stale: 0, waiting: 0 }
    for (const { change } of admitted) counts[outcomes.get(change) as Outcome] += 1
    for (const outcome of Object.keys(counts) as Outcome[]) this.counts[outcome] += counts[outcome]
    const waiting = [...outcomes].filter(([, outcome]) => outcome === 'waiting').map(([change]) => change)
    return { applied: counts.applied, stale: counts.stale, waiting }
  }

  #admit(delta: unknown, at: number, options: AdmissionOptions): AdmittedDelta {
    try {
      return admitDelta(delta, options)
    } catch (error) {
      if (!(error instanceof CatalogError)) throw error
      throw new CatalogError(error.code, `deltas[${at}]: ${error.message}`, { cause: error, extra: { delta: at } })
    }
  }

  #checkAuthors({ shard, clock, change }: AdmittedDelta): void {
    const { limits, documents } = this.#options
    const doc = documents.get(shard)?.doc
    const own = doc?.actor.id
    if (own !== undefined && (clock.get(own) ?? 0) > (doc?.known(own) ?? 0)) {
      throw new CatalogError('CATALOG_DELTA_FORKED', `${change} is attributed to this node, which never made it`)
    }
    const unknown = [...clock.keys()].filter((actor) => (doc?.known(actor as ActorId) ?? 0) === 0).length
    if (unknown > 0 && (doc?.version().size ?? 0) + unknown > limits.authorsMax) {
      throw new CatalogError('CATALOG_DELTA_FOREIGN', `${change} exceeds the limit of ${limits.authorsMax} authors`)
    }
  }

  async #submit({ shard, bytes, clock }: AdmittedDelta): Promise<Outcome> {
    const { node, documents } = this.#options
    const isKnown = (): boolean => {
      const doc = documents.get(shard)?.doc
      return [...clock].every(([actor, counter]) => (doc?.known(actor as ActorId) ?? 0) >= counter)
    }
    const wasKnown = isKnown()
    try {
      // Submit known changes too, because they may not be durable yet.
      await mapErrors(node.submit(documentOf(shard), [bytes]))
    } catch (error) {
      const { cause } = error as Error
      if (cause instanceof ReplicationError && cause.code === 'REPLICATION_MALFORMED') throw asDeltaError(cause)
      throw error
    }
    if (wasKnown) return 'stale'
    return isKnown() ? 'applied' : 'waiting'
  }
}

function asDeltaError(cause: ReplicationError): CatalogError {
  const isFull = cause.message.includes('CORE_BUFFER_FULL')
  const isFork = cause.message.includes('two histories') || cause.message.includes('CORE_ACTOR')
  const code = isFull ? 'CATALOG_DELTA_EARLY' : isFork ? 'CATALOG_DELTA_FORKED' : 'CATALOG_DELTA_MALFORMED'
  return new CatalogError(code, cause.message, { cause })
}
