/** A set of texts that only grows, and that all nodes store whatever the rules say. Users cannot name or delete it. */
import { type Doc, gSet, type SchemaDoc } from '@joinery/core'
import { commonKey } from '@joinery/sync/placement'
import { internalsOf } from './node-parts.ts'
import type { JoineryNode } from './types.ts'

export interface CommonSet {
  /** Adds the texts that the set lacks. Resolves to all of its texts, once the new ones are durable on this node. */
  merge(texts: readonly string[]): Promise<string[]>
}

/** @param onChange is called at once when another node's addition arrives. */
export function commonSet(node: JoineryNode, name: string, onChange: () => void): CommonSet {
  const { ask, documents } = internalsOf(node).parts
  documents.common.set(name, onChange)
  return {
    async merge(texts) {
      let all: string[] = []
      const write = (doc: SchemaDoc) =>
        doc.change(() => {
          const set = (doc as Doc).field('texts', gSet<string>())
          for (const text of texts) if (!set.has(text)) set.add(text)
          all = [...set]
        })
      await ask((ticket) => ({ type: 'edit', life: commonKey(name), ticket, write }), true, undefined, false)
      return all
    },
  }
}
