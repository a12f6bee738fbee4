/**
 * A recorded writing of a text, by one author. Replicas have a listener, as they do behind an editor.
 *   edits   a transaction per edit, the update of each taken; then the text is read
 *   remote  these updates one by one on an empty replica, then read
 *   session both at once: each update is sent over a connection that keeps the order, received and applied; then both
 *   texts are read
 *   load    the stored document decoded and read, and the first edit made, which completes any lazy decoding
 *   resume  decoded, one character inserted in the middle, its update taken, one change from elsewhere applied; then
 *   read
 *   update  bytes of the update for one more character where the last one was typed
 *   sent    bytes of what is sent for it over that connection
 *   bytes   of the stored document, in a form that can still merge concurrent edits
 *   deflated  the same after compression, which some engines have built in
 */
import { deflateRawSync } from 'node:zlib'
import { expectEqual } from '../bench.mjs'
import { pack, unpack } from '../packed.mjs'
import { edit, sequentialTrace, traceNames } from '../traces.mjs'

/** Recordings of a quick run. */
const QUICK = ['seph-blog1', 'json-crdt-patch', 'sveltecomponent']

const LOADS = 8

const metrics = {
  edits: 'ms',
  remote: 'ms',
  session: 'ms',
  load: 'ms',
  resume: 'ms',
  update: 'bytes',
  sent: 'bytes',
  bytes: 'bytes',
  deflated: 'bytes',
  'memory-loaded': 'MB',
  'memory-edited': 'MB',
}

/** What the author's program does: each update is sent and forgotten. Answers the bytes sent. */
function type(replica, edits) {
  let sent = 0
  for (let i = 0; i < edits.count; i += 1) sent += replica.change(() => edit(replica, edits, i)).length
  return sent
}

function prepare(bench, name) {
  const edits = sequentialTrace(name)
  const replica = bench.open('text', 0)
  const updates = new Array(edits.count)
  for (let i = 0; i < edits.count; i += 1) updates[i] = replica.change(() => edit(replica, edits, i))
  return { edits, updates: pack(updates) }
}

/** Types a word. Answers what the last character of it needs. */
function lastOfWord(make, replica) {
  let bytes = 0
  for (let i = 0; i < 5; i += 1) bytes = make(() => replica.insert(i, 'x'))
  return bytes
}

function watched(replica) {
  replica.subscribe?.(() => undefined)
  return replica
}

function typed(bench, edits) {
  const replica = watched(bench.open('text', 0))
  bench.time('edits', {
    run: () => ({ sent: type(replica, edits), text: replica.read() }),
    check: ({ text }) => expectEqual(text, edits.end, 'text'),
  })
  const bytes = replica.archive?.() ?? replica.encode()
  bench.value('bytes', bytes.length)
  bench.value('deflated', deflateRawSync(bytes).length)
  bench.artifact(bytes)
  const make = (mutate) => replica.change(mutate).length
  bench.value('update', lastOfWord(make, replica))
  return bytes
}

function received(bench, { edits, updates }) {
  const replica = watched(bench.open('text', 1))
  const messages = unpack(updates)
  bench.time('remote', {
    run: () => {
      for (const message of messages) replica.apply(message)
      return replica.read()
    },
    check: (text) => expectEqual(text, edits.end, 'received text'),
  })
}

/** What another replica that has loaded the same sends. */
function changeElsewhere(bench, bytes) {
  const other = bench.load('text', bytes, 3)
  return other.change(() => other.insert(0, '>'))
}

function loaded(bench, { end }, bytes) {
  const load = () => {
    const replica = watched(bench.load('text', bytes, 2))
    const text = replica.read()
    replica.change(() => replica.insert(text.length >> 1, '|'))
    return text
  }
  const run = () => Array.from({ length: LOADS }, load).at(-1)
  // Slow engines get fewer rounds. Without a warm-up, their cold loads would be compared with the warm ones of others.
  run()
  bench.time('load', { run, per: LOADS, check: (text) => expectEqual(text, end, 'loaded text') })
  const update = changeElsewhere(bench, bytes)
  const middle = end.length >> 1
  bench.time('resume', {
    run: () => {
      const replica = watched(bench.load('text', bytes, 4))
      const own = replica.change(() => replica.insert(middle, '|'))
      replica.apply(update)
      return { own, text: replica.read() }
    },
    check: ({ own, text }) => {
      expectEqual(own.length > 0, true, 'an update')
      expectEqual(text, `>${end.slice(0, middle)}|${end.slice(middle)}`, 'resumed text')
    },
  })
}

/** Most engines send updates as they are. */
const plain = (author, reader) => ({
  send: (mutate) => author.change(mutate),
  receive: (message) => reader.apply(message),
})

function synced(bench, edits) {
  const [author, reader] = [bench.open('text', 0), bench.open('text', 1)].map(watched)
  const { send, receive } = (bench.peer.connect ?? plain)(author, reader)
  const pass = (mutate) => {
    const message = send(mutate)
    receive(message)
    return message.length
  }
  bench.time('session', {
    run: () => {
      for (let i = 0; i < edits.count; i += 1) pass(() => edit(author, edits, i))
      return [author.read(), reader.read()]
    },
    check: (texts) => {
      for (const text of texts) expectEqual(text, edits.end, 'text')
    },
  })
  bench.value('sent', lastOfWord(pass, author))
}

const caseOf = (name) => ({
  name: `text:${name}`,
  kind: 'text',
  metrics,
  sequence: ['edits', 'bytes', 'deflated', 'update', 'load', 'resume', 'remote', 'session', 'sent'],
  quick: QUICK.includes(name),
  // Minutes of some engines say no more.
  limitMs: 30_000,
  prepare: (bench) => prepare(bench, name),
  round: (bench, context) => {
    loaded(bench, context.edits, typed(bench, context.edits))
    received(bench, context)
    synced(bench, context.edits)
  },
  memory: {
    'memory-loaded': {
      make: ({ peer, read }) => {
        const replica = peer.load('text', read(), 1)
        expectEqual(replica.read().length > 0, true, 'a text')
        return replica
      },
    },
    'memory-edited': {
      make: ({ peer }) => {
        const edits = sequentialTrace(name)
        const replica = peer.open('text', 0)
        type(replica, edits)
        expectEqual(replica.read(), edits.end, 'text')
        return replica
      },
    },
  },
})

export const textCases = traceNames.map(caseOf)
