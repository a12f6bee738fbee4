/** Notes which old record a migration's function was reading when it created a new one. */
import type { ReplicaId } from '../causality/actor.ts'
import { unnamed } from '../causality/reserved-actors.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import * as tags from '../kernel/tags.ts'
import { firstWhere } from '../lists.ts'
import { shortName } from '../types/new-ids.ts'
import type { Watch } from './migrated-fields.ts'

/** A function reads a record either before it creates the counterpart, or afterwards. */
export type Side = 'earlier' | 'later'

interface Read {
  /** The last dot that the function had used. */
  readonly counter: number
  readonly record: string
}

export class Sources {
  /** By the author of a run, and by the suffix of its node ids. */
  readonly #reads = new Map<string | undefined, Read[]>()

  watch(author: ReplicaId): Watch {
    const reads: Read[] = []
    this.#reads.set(author, reads).set(shortName(unnamed(author)), reads)
    return (before, after) => {
      before.onRead = (struct): undefined => {
        const record = recordAround(struct as Container)
        if (record !== undefined) reads.push({ counter: after.last, record })
      }
    }
  }

  /** Returns the id of the stored record from which a list element or node was made, through all migrations. */
  of(id: string, side: Side): string | undefined {
    const [, decimal, author, base36 = '', suffix] = /^(\d+)@(.*)~.{16}$|^(\w+)\.(\w+)$/.exec(id) ?? []
    const reads = this.#reads.get(author ?? suffix)
    if (!reads) return id
    const counter = decimal ? Number(decimal) : Number.parseInt(base36, 36)
    const next = firstWhere(reads.length, (i) => (reads[i] as Read).counter >= counter)
    const read = reads[side === 'earlier' ? next - 1 : next]
    return read && this.of(read.record, side)
  }
}

/** Returns the id or key of the innermost record of a list, tree or map. */
export function recordAround(container: Container): string | undefined {
  const { parent, step } = container[$.place]
  if (!parent) return undefined
  return parent[$.tag] === tags.struct ? recordAround(parent) : (parent[$.stepName]?.(step) ?? `${step}`)
}
