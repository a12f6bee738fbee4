/** Removed keys of a map, and handles of them that the application still has. */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { Doc, defineSchema, ewFlag, lww, orMap, purge, struct } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

setFlagsFromString('--expose-gc')
const gc: () => void = runInNewContext('gc')

const schema = defineSchema({ notes: orMap(struct({ title: lww<string>() })), flags: orMap(ewFlag()) })
const open = (name: string) => new Doc({ schema, incarnation: 'first', actor: testActor(name) })

describe('a removed key', () => {
  /** What was under a key that is removed, and under one that was only read. */
  function visit(doc: ReturnType<typeof open>): WeakRef<object>[] {
    doc.change(({ notes }) => notes.open('removed').title.set('x'))
    const handles = ['removed', 'read'].map((key) => new WeakRef<object>(doc.root.notes.open(key)))
    doc.change(({ notes }) => notes.remove('removed'))
    doc.change(({ notes }) => purge(notes))
    return handles
  }

  it('takes no memory after a purge and a snapshot', async () => {
    const doc = open('a')
    const handles = visit(doc)
    doc.snapshot()
    // What a weak reference led to is kept until the present job ends.
    await new Promise((done) => setImmediate(done))
    gc()
    expect(handles.map((handle) => handle.deref())).toEqual([undefined, undefined])
  })

  it('comes back through an old handle, and is the same on every replica', () => {
    const [doc, other] = [open('a'), open('b')]
    const note = doc.root.notes.open('n')
    const flag = doc.root.flags.open('f')
    doc.change(() => {
      note.title.set('x')
      flag.enable()
    })
    doc.change(({ notes, flags }) => {
      notes.remove('n')
      flags.remove('f')
    })
    other.apply(doc.snapshot())
    gc()
    other.apply(
      doc.change(() => {
        note.title.set('again')
        flag.enable()
      }) as Uint8Array,
    )
    doc.apply(other.change(({ notes }) => notes.open('n').title.set('by b')) as Uint8Array)
    expect([note.title.value, flag.value, doc.root.notes.open('n')]).toEqual(['by b', true, note])
    expect(doc.toJSON()).toEqual({ notes: { n: { title: 'by b' } }, flags: { f: true } })
    expect(other.snapshot()).toEqual(doc.snapshot())
  })
})
