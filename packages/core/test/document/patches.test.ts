/** Patches where a value appears, disappears, or is replaced by one of another type. */
import {
  Doc,
  defineSchema,
  type FieldSpecs,
  gCounter,
  list,
  lww,
  orMap,
  orSet,
  type Patch,
  pnCounter,
  type Schema,
  struct,
  text,
} from '@joinery/core'
import { testActor } from '@joinery/testing'
import { describe, expect, test } from 'vitest'

function watched<S extends FieldSpecs>(schema: Schema<S>, name = 'a'): { doc: Doc<S>; patches: Patch[] } {
  const doc = new Doc({ schema, incarnation: 'first', actor: testActor(name) })
  const patches: Patch[] = []
  doc.subscribe((event) => patches.push(...event.patches))
  return { doc, patches }
}

describe('patches', () => {
  test('a key that comes back has a patch with its whole value', () => {
    const schema = defineSchema({ map: orMap(orSet<string>()) })
    const { doc: a, patches } = watched(schema)
    const { doc: b } = watched(schema, 'b')
    b.apply(a.change(({ map }) => map.open('k').add('x')) as Uint8Array)
    a.change(({ map }) => map.remove('k'))
    patches.length = 0
    a.apply(b.change(({ map }) => map.open('k').remove('x')) as Uint8Array)
    expect(patches).toEqual([{ type: 'set', path: ['map', 'k'], value: [] }])
  })

  test('changes below an absent key or in a deleted element have no patches', () => {
    const schema = defineSchema({ map: orMap(gCounter()), items: list(struct({ votes: gCounter() })) })
    const { doc: a, patches } = watched(schema)
    const { doc: b } = watched(schema, 'b')
    const first = a.change(({ map, items }) => {
      map.open('k').increment()
      items.create()
    }) as Uint8Array
    b.apply(first)
    const late = b.change(({ items }) => items.get(0)?.votes.increment()) as Uint8Array
    b.change(({ map }) => map.remove('k'))
    a.change(({ map, items }) => {
      map.remove('k')
      items.delete(0)
    })
    patches.length = 0
    a.apply(late)
    a.apply(b.snapshot())
    expect(patches).toEqual([])
  })

  test('an inserted element has a patch with its type', () => {
    const { doc, patches } = watched(defineSchema({ items: list(text()) }))
    doc.change(({ items }) => items.create().insert(0, 'x'))
    expect(patches).toEqual([
      { type: 'insert', path: ['items'], index: 0, value: [''] },
      { type: 'insert', path: ['items', 0], index: 0, value: 'x' },
    ])
  })

  test('a reset below a key has a patch with the new value, on every replica', () => {
    const schema = defineSchema({ map: orMap(struct({ name: lww<string>(), votes: pnCounter() })) })
    const [a, b] = [watched(schema), watched(schema, 'b')]
    b.doc.apply(a.doc.change(({ map }) => map.open('k').votes.increment()) as Uint8Array)
    const undo = a.doc.undoManager({ groupMs: 0 })
    b.doc.apply(a.doc.change(({ map }) => map.open('k').name.set('x')) as Uint8Array)
    for (const { patches } of [a, b]) patches.length = 0
    b.doc.apply(undo.undo() as Uint8Array)
    b.doc.apply(a.doc.change(({ map }) => map.open('k').votes.observedReset()) as Uint8Array)
    expect(a.patches).toEqual([
      { type: 'set', path: ['map', 'k', 'name'], value: null },
      { type: 'set', path: ['map', 'k', 'votes'], value: 0 },
    ])
    expect(b.patches).toEqual(a.patches)
  })

  test('a key that shows another type has one patch with the whole value, and the hidden value has none', () => {
    const { doc, patches } = watched(defineSchema({ map: orMap() }))
    doc.change(({ map }) => map.open('k', orSet<string>()).add('x'), { timeMicros: 20 })
    patches.length = 0
    doc.change(({ map }) => map.open('k', gCounter()).increment(), { timeMicros: 10 })
    expect(patches).toEqual([])
    doc.change(({ map }) => map.setLww('k', 'plain'), { timeMicros: 30 })
    doc.change(({ map }) => map.open('k', gCounter()).increment(), { timeMicros: 40 })
    expect(patches).toEqual([
      { type: 'set', path: ['map', 'k'], value: 'plain' },
      { type: 'set', path: ['map', 'k'], value: 1 },
      { type: 'set', path: ['map', 'k'], value: 2 },
    ])
  })
})

describe('a listener', () => {
  const schema = defineSchema({ votes: pnCounter() })

  test('that subscribes again during an event gets each event once', () => {
    const { doc } = watched(schema)
    let heard = 0
    const subscribe = (): (() => void) =>
      doc.subscribe(() => {
        heard += 1
        if (heard > 9) return
        end()
        end = subscribe()
      })
    let end = subscribe()
    for (let i = 0; i < 2; i += 1) doc.change(({ votes }) => votes.increment())
    expect(heard).toBe(2)
  })

  test('only gets events after its subscription, though others still get earlier ones', () => {
    const { doc } = watched(schema)
    const heard: unknown[] = []
    const end = doc.subscribe(() => {
      end()
      doc.change(({ votes }) => votes.increment())
      doc.subscribe(({ patches }) => heard.push(...patches))
    })
    for (let i = 0; i < 2; i += 1) doc.change(({ votes }) => votes.increment())
    expect(heard).toEqual([{ type: 'set', path: ['votes'], value: 3 }])
  })

  test('may apply a change that is about to be applied anyway', () => {
    const texts = defineSchema({ body: text() })
    const [{ doc }, ...authors] = ['a', 'b', 'c', 'd'].map((name) => watched(texts, name))
    const first = authors[0]!.doc.change(({ body }) => body.insert(0, 'x')) as Uint8Array
    const late = authors.slice(1).map((author) => {
      author.doc.apply(first)
      return author.doc.change(({ body }) => body.insert(1, 'y')) as Uint8Array
    })
    for (const bytes of late) doc!.apply(bytes)
    doc!.subscribe(({ header }) => {
      if (header?.actor !== authors[0]!.doc.actor.id) for (const bytes of late) doc!.apply(bytes)
    })
    expect(doc!.apply(first).waiting).toBe(0)
    expect(doc!.toJSON()).toEqual({ body: 'xyy' })
  })

  test('that is subscribed twice gets each event twice, and once after one subscription ends', () => {
    const { doc } = watched(schema)
    let heard = 0
    const listener = () => {
      heard += 1
    }
    const end = doc.subscribe(listener)
    doc.subscribe(listener)
    doc.change(({ votes }) => votes.increment())
    end()
    doc.change(({ votes }) => votes.increment())
    expect(heard).toBe(3)
  })
})

describe('a listener that throws', () => {
  /** Takes over what Node does with unhandled rejections while the test runs. */
  async function unhandledIn(run: () => void): Promise<unknown[]> {
    const others = process.listeners('unhandledRejection')
    const unhandled: unknown[] = []
    process.removeAllListeners('unhandledRejection')
    process.on('unhandledRejection', (reason) => unhandled.push(reason))
    try {
      run()
      await new Promise((done) => setImmediate(done))
    } finally {
      process.removeAllListeners('unhandledRejection')
      for (const other of others) process.on('unhandledRejection', other)
    }
    return unhandled
  }

  test('stops neither the change nor other listeners, and is reported', async () => {
    const { doc } = watched(defineSchema({ tags: orSet<string>() }))
    const failure = new Error('of the listener')
    let heard = 0
    doc.subscribe(() => {
      throw failure
    })
    doc.subscribe(() => {
      heard += 1
    })
    let bytes: Uint8Array | undefined
    const unhandled = await unhandledIn(() => {
      bytes = doc.change(({ tags }) => tags.add('kept'))
    })
    expect(bytes).toBeInstanceOf(Uint8Array)
    expect([heard, unhandled]).toEqual([1, [failure]])
  })
})
