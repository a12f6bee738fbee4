/**
 * Encodes and decodes frames from one layout per kind, which lists its fields in wire order. Input is untrusted: every
 * length is checked before allocating.
 */
import { CoreError, Reader, Writer } from '@joinery/core'
// Do not import `limits` from the index: bundlers would keep that whole object.
import { dotCounterMax, explain } from '@joinery/core/internal'
import {
  type AckLevel,
  type Changes,
  type ClientFrame,
  type Frame,
  type From,
  kinds,
  type ServerFrame,
} from './frames.ts'
import { credentialBytesMax, listQueryBytesMax, textBytesMax, vectorEntriesMax } from './limits.ts'
import { SessionRefusal } from './refusal.ts'
import { type Role, roles } from './roles.ts'

interface Field<T> {
  /** @param frame the fields of the frame that have been read so far. */
  read(reader: Reader, frame: Partial<Changes>): T
  write(writer: Writer, value: T, frame: Partial<Changes>): void
}

/** Half of a field that only clients write. `clientCodecs` has the other half, so that pages do not carry it. */
type Written<T> = Pick<Field<T>, 'write'>

type Layout<T> = { readonly [K in keyof T]-?: Field<T[K]> }
type FrameOf<K, F = Frame> = F extends Frame ? (K extends F['kind'] ? F : never) : never
type Layouts = {
  readonly [K in Frame['kind']]: { readonly [N in Exclude<keyof FrameOf<K>, 'kind'>]: Written<FrameOf<K>[N]> }
}

const number: Field<number> = numberUpTo(Number.MAX_SAFE_INTEGER)

const text = textUpTo(textBytesMax)

function textUpTo(bytesMax: number): Field<string> {
  return { read: (reader) => reader.string(bytesMax), write: (writer, value) => writer.string(value) }
}

const flag: Field<boolean> = {
  read(reader) {
    const byte = reader.byte()
    return byte === 1 || (byte !== 0 && reader.invalid(explain('a flag must be 0 or 1')))
  },
  write: (writer, value) => writer.byte(value ? 1 : 0),
}

/** A last field, which may be absent. */
function optional<T>(field: Field<T>): Field<T | undefined> {
  return {
    read: (reader, frame) => (reader.remaining > 0 ? field.read(reader, frame) : undefined),
    write: (writer, value, frame) => value !== undefined && field.write(writer, value, frame),
  }
}

/** Bytes up to the end of the frame. */
const rest: Field<Uint8Array> = {
  read: (reader) => reader.view(reader.remaining),
  write: (writer, bytes) => writer.append(bytes),
}

const state: Field<Uint8Array> = {
  read: (reader) => reader.view(reader.varint()),
  write(writer, bytes) {
    writer.varint(bytes.length)
    writer.append(bytes)
  },
}

function numberUpTo(max: number): Field<number> {
  return { read: (reader) => reader.varint(max), write: (writer, value) => writer.varint(value) }
}

function record<T extends object>(layout: Layout<T>): Field<T> {
  const fields = Object.entries(layout) as [keyof T, Field<unknown>][]
  return {
    read(reader, frame) {
      const value = frame as T
      for (const [name, field] of fields) value[name] = field.read(reader, frame) as T[keyof T]
      return value
    },
    write(writer, value, frame) {
      for (const [name, field] of fields) field.write(writer, value[name], frame)
    },
  }
}

/** @param bytesEach minimum encoded size of an item. */
function list<T>(item: Field<T>, bytesEach: number, countMax = Infinity): Field<readonly T[]> {
  return {
    read(reader) {
      const length = reader.count(bytesEach)
      if (length > countMax) reader.invalid(explain(`list length exceeds ${countMax}`))
      return Array.from({ length }, () => item.read(reader, {}))
    },
    write(writer, items, frame) {
      writer.varint(items.length)
      for (const each of items) item.write(writer, each, frame)
    },
  }
}

/** The magic bytes `JNRY`, which identify this protocol. */
const magic: readonly number[] = [0x4a, 0x4e, 0x52, 0x59]

function readVersions(reader: Reader): readonly [number, number] {
  for (const byte of magic) if (reader.byte() !== byte) reader.invalid(explain('bad magic number'))
  return [reader.varint(), reader.varint()]
}

const versions: Written<readonly [number, number]> = {
  write(writer, [min, max]) {
    for (const byte of magic) writer.byte(byte)
    writer.varint(min)
    writer.varint(max)
  },
}

const counter = numberUpTo(dotCounterMax)
const vectorEntry: Field<readonly [string, number]> = {
  read: (reader, frame) => [text.read(reader, frame), counter.read(reader, frame)],
  write(writer, [actor, last]) {
    writer.string(actor)
    writer.varint(last)
  },
}

const position = { storeId: text, incarnation: text, version: number }
const entries = list(vectorEntry, 2, vectorEntriesMax)
const ways = [
  record({}),
  record(position),
  record({ incarnation: text, entries, owns: flag }),
  record({ ...position, entries }),
]
const wayNames: readonly From['by'][] = ['nothing', 'position', 'vector', 'position']

function readFrom(reader: Reader): From {
  const way = reader.byte()
  const by = wayNames[way] ?? reader.invalid(explain('unknown resume mode'))
  return { by, ...ways[way]?.read(reader, {}) } as From
}

const from: Written<From> = {
  write(writer, value, frame) {
    const way = value.by === 'position' && value.entries ? 3 : wayNames.indexOf(value.by)
    const field = ways[way] as Field<object>
    writer.byte(way)
    field.write(writer, value, frame)
  },
}

const transferPart = record({ transfer: text, offset: number })
const readResume = (reader: Reader) => (flag.read(reader, {}) ? transferPart.read(reader, {}) : undefined)
const resume: Layouts['subscribe']['resume'] = {
  write(writer, value, frame) {
    flag.write(writer, value !== undefined, frame)
    if (value !== undefined) transferPart.write(writer, value, frame)
  },
}

/** An enum field, encoded as one byte holding the value's index. */
function oneOf<T>(values: readonly (T | undefined)[], name: string): Field<T> {
  return {
    read: (reader) => values[reader.byte()] ?? reader.invalid(explain(`unknown ${name}`)),
    write: (writer, value) => writer.byte(values.indexOf(value)),
  }
}

const level = oneOf<AckLevel>([undefined, 'received', 'stored'], 'level')
const role = oneOf<Role>(roles, 'role')

/** The header fields of a batch. `tellReceived` and `restart` share one varint. */
const batch = {
  handle: number,
  batch: number,
  tellReceived: {
    write: (writer, value, { restart }) => writer.varint((value ? 1 : 0) | (restart ? 2 : 0)),
  } satisfies Written<boolean>,
  restart: { write() {} },
}

const batchFlags: Record<'tellReceived' | 'restart', Pick<Field<boolean>, 'read'>> = {
  tellReceived: {
    read(reader, frame) {
      const flags = reader.varint(3)
      Object.assign(frame, { restart: (flags & 2) !== 0 })
      return (flags & 1) !== 0
    },
  },
  restart: { read: (_reader, { restart = false }) => restart },
}

const extension = { handle: number, channel: number, payload: rest }

const layouts: Layouts = {
  hello: { versions, features: number, tenant: text, node: text, credential: text, agent: text },
  auth: { credential: textUpTo(credentialBytesMax) },
  subscribe: {
    request: number,
    id: text,
    type: text,
    actor: text,
    window: number,
    from,
    resume,
    deflates: flag,
    shortens: flag,
    query: optional(textUpTo(listQueryBytesMax)),
  },
  changes: { ...batch, payload: rest },
  upload: { ...batch, total: number, offset: number, payload: rest },
  presence: { handle: number, state: rest },
  broadcast: { handle: number, id: text, payload: rest },
  'request-extension': extension,
  extension,
  unsubscribe: { handle: number },
  credit: { handle: number, bytes: number },
  ping: { nonce: number },
  pong: { nonce: number },
  welcome: {
    version: number,
    storeId: text,
    session: text,
    serverMicros: number,
    frameBytesMax: number,
    heartbeatMs: number,
    subject: text,
  },
  subscribed: {
    request: number,
    handle: number,
    incarnation: text,
    version: number,
    known: number,
    knownCheck: number,
    window: number,
    isLacking: flag,
  },
  update: { handle: number, version: number, payload: rest },
  chunk: { handle: number, version: number, transfer: text, total: number, offset: number, payload: rest },
  synced: { handle: number, version: number },
  ack: { handle: number, batch: number, level, version: number },
  refused: {
    handle: number,
    batch: number,
    accepted: number,
    code: text,
    message: text,
    retryAfterMs: number,
    serverMicros: number,
  },
  peers: { handle: number, peers: list(record({ session: text, node: text, state }), 3) },
  event: { handle: number, id: text, session: text, node: text, who: text, payload: rest },
  dropped: { handle: number, id: text, code: text, message: text, retryAfterMs: number },
  closed: { handle: number, code: text, message: text },
  access: {
    handle: number,
    role,
    fields: list(record({ name: text, mayWrite: flag }), 2),
    reason: text,
    lacking: optional(text),
  },
  list: {},
  listed: {
    isFirst: flag,
    isLast: flag,
    documents: list(record({ id: text, type: text, role }), 3),
    refusal: text,
  },
  authors: { handle: number, authors: list(record({ actor: text, first: counter, who: text }), 3) },
  goodbye: { code: text, message: text, retryAfterMs: number, windowMs: number },
}

const codecs = Object.fromEntries(
  Object.entries(layouts).map(([kind, layout]) => [kind, record(layout as Layout<object>)]),
) as Readonly<Record<Frame['kind'], Field<object>>>

const withReaders = (): typeof codecs => ({
  ...codecs,
  hello: record<object>({ ...layouts.hello, versions: { read: readVersions } }),
  subscribe: record<object>({ ...layouts.subscribe, from: { read: readFrom }, resume: { read: readResume } }),
  changes: record<object>({ ...layouts.changes, ...batchFlags }),
  upload: record<object>({ ...layouts.upload, ...batchFlags }),
})

/** The codecs with which a server reads the frames of clients. */
const clientCodecs = /* @__PURE__ */ withReaders()

const kindNames = new Map(Object.entries(kinds).map(([name, kind]) => [kind as number, name as Frame['kind']]))

/** Encodes a frame into a new buffer. */
export function encodeFrame(frame: Frame): Uint8Array {
  const payload = 'payload' in frame ? frame.payload.length : 'state' in frame ? frame.state.length : 0
  const writer = new Writer(payload + 64)
  writer.byte(kinds[frame.kind])
  codecs[frame.kind].write(writer, frame, frame as Partial<Changes>)
  return writer.finish()
}

/** Reads a frame that a client sent. Throws `SessionRefusal` (`malformed`). Payloads are views of `bytes`. */
export function decodeClientFrame(bytes: Uint8Array): ClientFrame {
  return decode(bytes, clientCodecs, (kind) => kind < kinds.welcome) as ClientFrame
}

/** Reads a frame that a server sent. Throws `SessionRefusal` (`malformed`). Payloads are views of `bytes`. */
export function decodeServerFrame(bytes: Uint8Array): ServerFrame {
  return decode(
    bytes,
    codecs,
    (kind) => kind >= kinds.welcome || kind === kinds.ping || kind === kinds.pong,
  ) as ServerFrame
}

function decode(bytes: Uint8Array, readers: typeof codecs, belongs: (kind: number) => boolean): Frame {
  const reader = new Reader(bytes)
  try {
    const number = reader.byte()
    const kind = belongs(number) ? kindNames.get(number) : undefined
    if (kind === undefined) return reader.invalid(explain(`unexpected frame kind ${number}`))
    const frame = readers[kind].read(reader, { kind } as Partial<Changes>) as Frame
    reader.finish()
    return frame
  } catch (error) {
    if (!(error instanceof CoreError)) throw error
    throw new SessionRefusal('malformed', error.message, { cause: error })
  }
}
