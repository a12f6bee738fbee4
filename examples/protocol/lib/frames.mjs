/** The frames of docs/protocol/sync.md: the kind, then the members in the order of the tables there. */
import { Reader, Writer } from './bytes.mjs'

const write = {
  varint: (to, value) => to.varint(value),
  text: (to, value) => to.string(value),
  byte: (to, value) => to.byte(value),
  rest: (to, value) => to.raw(value),
}

const read = {
  varint: (from) => from.varint(),
  text: (from) => from.string(),
  byte: (from) => from.byte(),
  rest: (from) => from.rest(),
}

/** Sent by the client. */
const sent = {
  hello: [
    0x01,
    'magic rest, min varint, max varint, features varint, tenant text, node text, credential text, agent text',
  ],
  subscribe: [
    0x02,
    'request varint, id text, type text, actor text, window varint, from rest, resume byte, deflates byte, shortens byte',
  ],
  changes: [0x03, 'handle varint, batch varint, flags varint, payload rest'],
  unsubscribe: [0x05, 'handle varint'],
  credit: [0x06, 'handle varint, bytes varint'],
  ping: [0x07, 'nonce varint'],
  pong: [0x08, 'nonce varint'],
}

/** Received from the server. */
const received = {
  ping: [0x07, 'nonce varint'],
  pong: [0x08, 'nonce varint'],
  welcome: [
    0x41,
    'version varint, storeId text, session text, serverMicros varint, frameBytesMax varint, heartbeatMs varint, subject text',
  ],
  subscribed: [
    0x42,
    'request varint, handle varint, incarnation text, version varint, known varint, knownCheck varint, window varint, isLacking byte',
  ],
  update: [0x43, 'handle varint, version varint, payload rest'],
  chunk: [0x44, 'handle varint, version varint, transfer text, total varint, offset varint, payload rest'],
  synced: [0x45, 'handle varint, version varint'],
  ack: [0x46, 'handle varint, batch varint, level byte, version varint'],
  refused: [
    0x47,
    'handle varint, batch varint, accepted varint, code text, message text, retryAfterMs varint, serverMicros varint',
  ],
  peers: [0x48, 'handle varint, peers rest'],
  closed: [0x49, 'handle varint, code text, message text'],
  goodbye: [0x4a, 'code text, message text, retryAfterMs varint, windowMs varint'],
  access: [0x4b, 'handle varint, role byte, fields rest'],
  authors: [0x4d, 'handle varint, authors rest'],
  event: [0x4e, 'handle varint, event rest'],
  park: [0x51, ''],
  wake: [0x52, ''],
}

const membersOf = (table) => (table ? table.split(', ') : []).map((member) => member.split(' '))

export function encode(kind, frame) {
  const [number, members] = sent[kind]
  const to = new Writer().byte(number)
  for (const [name, type] of membersOf(members)) write[type](to, frame[name])
  return to.finish()
}

export function decode(bytes) {
  const from = new Reader(bytes)
  const number = from.byte()
  const [kind, [, members]] = Object.entries(received).find(([, [known]]) => known === number) ?? unknown(number)
  return { kind, ...Object.fromEntries(membersOf(members).map(([name, type]) => [name, read[type](from)])) }
}

function unknown(number) {
  throw new Error(`unknown frame ${number}`)
}

/** The data that a client already has, for `subscribe`. */
export const from = {
  nothing: () => new Writer().byte(0).finish(),
  position: ({ storeId, incarnation, version }, entries) =>
    withEntries(new Writer().byte(3).string(storeId).string(incarnation).varint(version), entries).finish(),
  vector: ({ incarnation, owns }, entries) =>
    withEntries(new Writer().byte(2).string(incarnation), entries).byte(Number(owns)).finish(),
}

function withEntries(to, entries) {
  to.varint(entries.length)
  for (const [actor, counter] of entries) to.string(actor).varint(counter)
  return to
}
