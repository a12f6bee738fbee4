/**
 * Stored data of format 1. `format-1.golden.json` was recorded with release 0.4, and cannot be written again. For other
 * histories, tests use the encoder that seeds and migrations still need: `golden/golden.test.ts` shows that it gives
 * ordinary edits the bytes of the releases.
 */
import { readFileSync } from 'node:fs'
import { onTestFinished } from 'vitest'
import { BareDoc } from '../../src/document/bare-doc.ts'
import type { JsonValue } from '../../src/index.ts'
import * as $ from '../../src/kernel/members.ts'

interface Removal {
  readonly deletion: Uint8Array
  /** The undo steps after the deletion. */
  readonly steps: JsonValue
}

interface Recorded {
  /** Of `revocable/board.ts`. Ann and Ben each delete all records and a word, while Dan edits the list's record. */
  readonly board: Readonly<
    Record<'filled' | 'edit', Uint8Array> & Record<'ann' | 'ben', Removal & Record<'snapshot' | 'undo', Uint8Array>>
  >
  /** Of `json-ld/replicas.ts`. The actor `a` creates a node, and deletes it. */
  readonly nodes: Readonly<Record<'typed' | 'untyped' | 'tagged', Removal & { readonly filled: Uint8Array }>>
}

export const recorded: Recorded = JSON.parse(
  readFileSync(new URL('format-1.golden.json', import.meta.url), 'utf8'),
  (key, value) => {
    if (typeof value !== 'string') return value
    return key === 'steps' ? JSON.parse(value) : Uint8Array.from(Buffer.from(value, 'hex'))
  },
)

type Writer = Pick<BareDoc, typeof $.transact | typeof $.replica>

/**
 * Keeps edits from upgrading a document. One that has received a later format still writes that.
 * @param doc default: every document of this process, until the test ends.
 * @returns a function that ends this.
 */
export function keepFormat1(doc: object = BareDoc.prototype): () => void {
  const writer = doc as Writer
  const transact = writer[$.transact]
  writer[$.transact] = function (this: Writer, mutate, options) {
    const { site } = this[$.replica]
    const { format } = site
    const inFormer: typeof mutate = (root) => {
      site.format = format
      return mutate(root)
    }
    return transact.call(this, inFormer, options)
  }
  const upgrade = (): void => {
    writer[$.transact] = transact
  }
  if (doc === BareDoc.prototype) onTestFinished(upgrade)
  return upgrade
}

/** Returns the format of an encoded change or snapshot. */
export const formatOf = (bytes: Uint8Array | undefined): number => (bytes?.[0] ?? 0) >>> 4
