/** What listeners can do with the events that they receive. */
import { expect, test } from 'vitest'
import { applyRecords, Doc, type DocEvent, defineSchema, readChangeRecord, text } from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const schema = defineSchema({ body: text() })
const open = (name: string, copies = false) => new Doc({ schema, incarnation: 'first', actor: testActor(name), copies })
const author = open('a')
const changes = Array.from({ length: 20 }, () => author.change(({ body }) => body.append('x')) as Uint8Array)

/** Passes every change in a buffer that is overwritten afterwards. */
function receive(as: 'bytes' | 'records', copies?: boolean) {
  const doc = open('b', copies)
  const events: DocEvent[] = []
  doc.subscribe((event) => events.push(event))
  for (const change of changes) {
    const buffer = change.slice()
    if (as === 'bytes') doc.apply(buffer)
    else applyRecords(doc, [readChangeRecord(buffer)])
    buffer.fill(0)
  }
  return { doc, events }
}

test('spreading and cloning give everything but the record', () => {
  const [event] = receive('records').events
  const bytes = changes[0] as Uint8Array
  const patches = [{ type: 'insert', path: ['body'], index: 0, value: 'x' }]
  const plain = { origin: 'remote', header: readChangeRecord(bytes).header, bytes, patches }
  expect({ ...event }).toEqual(plain)
  expect(structuredClone(event)).toEqual(plain)
})

test('the record can be read through a proxy', () => {
  const event = receive('records').events[0] as DocEvent
  expect(new Proxy(event, {}).record).toEqual(event.record)
})

test('kept events outlast a rollback and a compaction', () => {
  const { doc, events } = receive('records')
  expect(() => doc.change(({ body }) => body.delete(99, 1))).toThrow()
  doc.compact()
  doc.change(({ body }) => body.append('y'.repeat(200)))
  expect(events.slice(0, -1).map(({ bytes }) => bytes)).toEqual(changes)
})

test.each([
  ['bytes', false],
  ['records', true],
] as const)('events own their buffers after applying %s with copies: %s', (as, copies) => {
  const { doc, events } = receive(as, copies)
  structuredClone(events, { transfer: events.map(({ bytes }) => bytes?.buffer as ArrayBuffer) })
  const start = open('c').version()
  expect(doc.changesSince(start)).toEqual(author.changesSince(start))
})
