/** Lists the documents of the whole cluster. */
import type { CatchUp } from '../catch-up/catch-up.ts'
import type { NodeId } from '../messages/messages.ts'
import { isOwner, type Layout } from './layout.ts'
import type { Listing } from './ports.ts'
import { currentOf } from './replicas.ts'
import type { Reports } from './reports.ts'
import type { Site } from './site.ts'
import { gather } from './tasks.ts'
import { type Names, names } from './wire.ts'

/** How often a listing is repeated, and after what pause, while the owners catch up with a departure. */
const RETRIES = 3
const RETRY_MS = 1_000

export class Lister {
  readonly #site: Site
  readonly #reports: Reports
  readonly #catchUp: CatchUp

  constructor(site: Site, reports: Reports, catchUp: CatchUp) {
    this.#catchUp = catchUp
    this.#site = site
    this.#reports = reports
    site.callee.serve(names, (from, version, respond) =>
      respond(site.isBlind ? undefined : this.#namesFor(from, version)),
    )
  }

  list(ticket: number, retries: number = RETRIES): void {
    const site = this.#site
    const { layout, options } = site
    const nodes = [options.node, ...site.others()]
    const ask = (node: NodeId, done: (answer: Names | undefined) => void): void => {
      if (retries === RETRIES ? site.isUp(node) : site.isResponsive(node))
        site.caller.call(node, names, layout.version, done)
      else done(undefined)
    }
    gather(nodes, ask, (answers) => {
      const listing = this.#merge(layout, nodes, answers)
      const isOutdated = layout !== site.layout || nodes.some((node, i) => !answers[i] && this.#hasDeparted(node))
      if (listing.unanswered.length > 0 && isOutdated && retries > 0) {
        site.delays.after(RETRY_MS, () => this.list(ticket, retries - 1))
      } else site.outputs.push({ type: 'listed', ticket, ...listing })
    })
  }

  /** The retirement of a node and the news that it has left can arrive in either order. */
  #hasDeparted(name: NodeId): boolean {
    const { layout, parts } = this.#site
    return (
      layout.placement.nodes.some(({ node, isRetired }) => node === name && isRetired) ||
      parts.membership.members.some(({ node, state }) => node === name && state === 'left')
    )
  }

  #merge(layout: Layout, nodes: readonly NodeId[], answers: readonly (Names | undefined)[]): Listing {
    const complete = new Set(answers.flatMap((answer) => answer?.complete ?? []))
    const behind = answers.map((answer) => new Set(answer?.behind))
    const current = new Set(
      answers.flatMap((answer, i) => answer?.complete.filter((shard) => !behind[i]?.has(shard)) ?? []),
    )
    const documents = nodes.flatMap((node, i) => {
      // A former owner may not have heard of a deletion, so it counts only while the shard is moving.
      return (answers[i]?.documents ?? []).filter((document) => {
        const shard = layout.shardOf(document)
        if (behind[i]?.has(shard.index) && current.has(shard.index)) return false
        return isOwner(node, shard) || !complete.has(shard.index)
      })
    })
    const unanswered = (answers.includes(undefined) ? layout.shards : [])
      .filter(
        (shard) =>
          !complete.has(shard.index) && (this.#site.isBlind || this.#site.admits(this.#site.options.node, shard)),
      )
      .flatMap(({ rule, name }) => (rule === undefined ? this.#returning(layout) : name))
    const isBehind = behind.some((shards) => !shards.isSubsetOf(current))
    return { documents: [...new Set(documents)].sort(), unanswered, ...(isBehind && { isBehind }) }
  }

  /** Returns the patterns whose documents may be missing from the common shard. */
  #returning({ placement }: Layout): readonly string[] {
    return this.#site.isBlind ? ['*'] : placement.removed
  }

  #namesFor(node: NodeId, version: string): Names {
    const site = this.#site
    const { layout, options, parts } = site
    const { index } = parts.documents
    const unlisted = [...index.all()].filter(({ digestItem }) => digestItem === undefined).map(({ key }) => key)
    const documents = [...new Set([...index.keys(), ...unlisted].map(({ document }) => document))].filter(
      (document) => {
        const isWanted = node === options.node || layout.wasPlaced(document)
        return isWanted && site.admits(node, layout.shardOf(document)) && currentOf(site, document).exists
      },
    )
    const shards = version === layout.version ? layout.shards : []
    const complete = shards.filter((shard) => site.admits(node, shard) && this.#reports.isComplete(shard))
    const behind = shards.filter(
      (shard) => shard.rule !== undefined && site.owns(shard) && !this.#catchUp.isCurrent(shard),
    )
    return { documents, complete: complete.map((shard) => shard.index), behind: behind.map((shard) => shard.index) }
  }
}
