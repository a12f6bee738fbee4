/** Documents of every type, also nested, with random edits that are the same whenever they are made. */
import { seededRandom } from '@joinery/testing'
import { defineSchema, type FieldSpecs, lww, type Schema } from '../../src/index.ts'
import { holders, type Kind, leaves } from '../undo/kinds.ts'

export const kinds: readonly Kind[] = [...leaves, ...holders.flatMap((holder) => leaves.map(holder))]

export const schemaOf = (kind: Kind): Schema<FieldSpecs> =>
  defineSchema<FieldSpecs>({ value: kind.spec, release: lww() })

/** @param author gives the edits tokens that no other author has. */
export function randomEdits(kind: Kind, seed: number, author: number, count: number): (root: object) => void {
  return (root) => {
    let next = 0x4e00 + author * 1000
    const editor = { ...seededRandom(seed * 10 + author), token: () => String.fromCharCode(next++) }
    for (let i = 0; i < count; i += 1) kind.edit((root as { value: unknown }).value, editor)
  }
}
