/** Damages the vectors. A receiver has all that precedes its input. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { checksum32 } from '../../src/codec/checksum.ts'
import { Doc, purge } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { fuzz, hex, refusal, type Target } from '../fuzz/harness.ts'
import { schema } from './board.ts'

const vectorsIn = (file: string): Partial<Record<'change' | 'part' | 'snapshot', string>>[] =>
  JSON.parse(readFileSync(new URL(`../golden/${file}.golden.json`, import.meta.url), 'utf8'))
const bytesOf = (text = ''): Uint8Array => Uint8Array.from(Buffer.from(text, 'hex'))

function withChecksum(snapshot: Uint8Array): Uint8Array {
  const forged = snapshot.slice()
  if (forged.length >= 6) new DataView(forged.buffer).setUint32(2, checksum32(forged.subarray(6)), true)
  return forged
}

function receiver(before: Uint8Array, forge: (bytes: Uint8Array) => Uint8Array): Target {
  const doc = Doc.load(before, { schema, actor: testActor('receiver') })
  doc.subscribe(() => {})
  return {
    take: (bytes) => doc.apply(forge(bytes)),
    observe: () => hex(doc.snapshot()),
    check() {
      if (refusal(() => doc.snapshot())?.code === 'CORE_FORMAT_UNSUPPORTED') return
      const copy = new Doc({ schema, actor: testActor('checker'), incarnation: 'first' })
      copy.apply(doc.snapshot())
      expect(copy.toJSON()).toEqual(doc.toJSON())
      const undo = doc.undoManager()
      doc.change(({ notes, list, map, tree }) => [notes.clear(), list.clear(), map.clear(), tree.clear()])
      undo.undo()
      doc.change((root) => purge(root))
      copy.apply(doc.changesSince(copy.version()) as Uint8Array)
      expect(copy.toJSON()).toEqual(doc.toJSON())
    },
  }
}

test.each([
  ...[1, 3, 5, 6, 9, 10, 19, 23, 24, 25].map((index) => ['format-3', index] as const),
  ...[1, 7, 8, 12].map((index) => ['stand-ins', index] as const),
])('damaged vector of %s %i is refused without effect, or leaves a working document', (file, index) => {
  const vectors = vectorsIn(file)
  const before = bytesOf(vectors[index - 1]?.snapshot)
  for (const name of [file === 'stand-ins' ? 'part' : 'change', 'snapshot'] as const) {
    const open = () => receiver(before, name === 'snapshot' ? withChecksum : (bytes) => bytes)
    const { refused, taken } = fuzz({ name, corpus: [bytesOf(vectors[index]?.[name])], open }, index)
    expect(Math.min(refused, taken)).toBeGreaterThan(0)
  }
})
