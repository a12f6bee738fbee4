/** Codecs of the message bodies in docs/protocol/replication.md. Properties are listed in wire order. */
import { limits } from '@joinery/core'
import { readUint32, writeUint32 } from '@joinery/core/internal'
import {
  forksPerMessageMax,
  memberAddressBytesMax,
  membersPerMessageMax,
  presenceBytesMax,
  renamedActorsMax,
  replicationLimits,
  reportedRegionsMax,
  storeIdBytesMax,
  toldMax,
} from '../limits.ts'
import { readBoundaries, writeBoundaries } from './boundaries.ts'
import {
  actor,
  bytes,
  type Codec,
  counter,
  flag,
  hash,
  key,
  list,
  nodeId,
  oneOf,
  record,
  text,
  varint,
} from './codecs.ts'
import { actorBytesMax, readActor } from './fields.ts'
import { readProof, writeProof } from './fork-proof.ts'
import type {
  Cell,
  EngineMessage,
  FrontierEntry,
  IncarnationChanges,
  IncarnationFrontier,
  ItemRange,
  MemberNews,
  MemberState,
  RosterEntry,
} from './messages.ts'

type Kind = EngineMessage['kind']
type Body<K extends Kind> = Omit<Extract<EngineMessage, { kind: K }>, 'kind'>

const { digestCellsMax, digestCellsTotalMax, messageChangesMax, messageLivesMax, pushesMax, rangesMax } =
  replicationLimits
const { vectorEntriesMax } = replicationLimits

/** Zigzag encoding: small values take few bytes, whatever their sign. */
const signed: Codec<number> = {
  write: (writer, value) => writer.varint(value < 0 ? -2 * value - 1 : 2 * value),
  read(reader) {
    const value = reader.varint()
    return value % 2 === 1 ? -(value + 1) / 2 : value / 2
  },
}

const mark: Codec<number> = {
  write(writer, value) {
    writer.byte(value & 255)
    writer.byte(value >>> 8)
  },
  read: (reader) => reader.byte() | (reader.byte() << 8),
}

const parts = list(bytes(limits.changeBytesMax), 1, messageChangesMax)
const changes: Codec<IncarnationChanges> = {
  write(writer, incarnation) {
    key.write(writer, incarnation)
    flag.write(writer, incarnation.ended)
    parts.write(writer, incarnation.parts)
  },
  read: (reader) => ({ ...key.read(reader), ended: flag.read(reader), parts: parts.read(reader) }),
}

export const entry: Codec<FrontierEntry> = {
  write(writer, value) {
    writer.string(value.actor)
    writer.varint(value.counter)
    writeUint32(writer, value.check)
  },
  read: (reader) => ({ actor: readActor(reader), counter: counter.read(reader), check: readUint32(reader) }),
}

export const rosterEntry: Codec<RosterEntry> = record<RosterEntry>({
  node: nodeId,
  region: nodeId,
  address: text(memberAddressBytesMax),
  storeId: text(storeIdBytesMax),
  generation: varint(),
  revision: varint(),
  state: oneOf('unknown', 'joining', 'new', 'synced'),
  hasLeft: flag,
  lostShards: varint(),
})
const ROSTER_ENTRY_BYTES = 9

/** Minimum encoded size: an actor with a one-byte name, a counter and a check. */
export const ENTRY_BYTES = 24
const frontierPage = record<Omit<IncarnationFrontier, 'document' | 'incarnation'>>({
  ended: flag,
  after: text(actorBytesMax),
  through: text(actorBytesMax),
  entries: list(entry, ENTRY_BYTES, vectorEntriesMax),
})
const frontier: Codec<IncarnationFrontier> = {
  write(writer, value) {
    key.write(writer, value)
    frontierPage.write(writer, value)
  },
  read: (reader) => ({ ...key.read(reader), ...frontierPage.read(reader) }),
}

export const cell: Codec<Cell> = {
  write(writer, { count, sum, check }) {
    signed.write(writer, count)
    hash.write(writer, sum)
    writeUint32(writer, check)
  },
  read: (reader) => ({ count: signed.read(reader), sum: hash.read(reader), check: readUint32(reader) }),
}

const HASH_BYTES = 8
const hashes = list(hash, HASH_BYTES, messageLivesMax)

const LAST = 1
const LISTED = 2
const range: Codec<ItemRange> = {
  write(writer, { end, count, sum, items }) {
    writer.byte((end === undefined ? LAST : 0) | (items === undefined ? 0 : LISTED))
    if (end !== undefined) hash.write(writer, end)
    if (items !== undefined) hashes.write(writer, items)
    else {
      writer.varint(count)
      hash.write(writer, sum)
    }
  },
  read(reader) {
    const flags = reader.byte()
    if (flags > (LAST | LISTED)) reader.invalid('unknown flags in a range')
    const end = flags & LAST ? {} : { end: hash.read(reader) }
    if (!(flags & LISTED)) return { ...end, count: reader.varint(), sum: hash.read(reader) }
    const items = hashes.read(reader)
    return { ...end, count: items.length, sum: { high: 0, low: 0 }, items }
  },
}

const states: readonly MemberState[] = ['alive', 'suspect', 'dead', 'left']
const member = record<MemberNews>({
  node: nodeId,
  region: nodeId,
  address: text(memberAddressBytesMax),
  incarnation: varint(),
  state: {
    write: (writer, state) => writer.byte(states.indexOf(state)),
    read: (reader) => states[reader.byte()] ?? reader.invalid('unknown member state'),
  },
})
/** Minimum encoded size: three strings, an incarnation number and a state. */
const MEMBER_BYTES = 5
const probe = record<Body<'ping'>>({
  sequence: varint(),
  target: nodeId,
  news: list(member, MEMBER_BYTES, membersPerMessageMax),
})

const REPAIR = 1
const MORE = 2
const FOREIGN = 4
const COMPLETE = 1
const ANSWER = 2

const told = list(mark, 2, toldMax)
const pushes = list(varint(), 1, pushesMax)
/** Minimum encoded size: two strings, a flag and a count. */
const INCARNATION_BYTES = 4
const changedIncarnations = list(changes, INCARNATION_BYTES, messageLivesMax)
const frontiers = list(frontier, INCARNATION_BYTES, messageLivesMax)
/** Minimum encoded size: a count, a sum and a check. */
export const CELL_BYTES = 13
/** Minimum encoded size: flags and a count, for an empty last range. */
const RANGE_BYTES = 2
/** Minimum encoded size: an actor with a one-byte name and two counters. */
const WANTED_BYTES = 21
/** Minimum encoded size: two strings, an actor with a one-byte name and two claims. */
const FORK_BYTES = 281
const ACTOR_BYTES = 19
/** Minimum encoded size: a string, a sequence number and a length. */
const PRESENCE_BYTES = 3
/** Minimum encoded size: a string and two times. */
const COST_BYTES = 3

export const bodies: { readonly [K in Kind]: Codec<Body<K>> } = {
  changes: {
    write(writer, message) {
      const { cause, more, foreign } = message
      writer.varint(message.push)
      writer.byte(message.hops)
      writer.byte((cause === 'repair' ? REPAIR : 0) | (more ? MORE : 0) | (foreign ? FOREIGN : 0))
      told.write(writer, message.told)
      changedIncarnations.write(writer, message.lives)
    },
    read(reader) {
      const [push, hops, flags] = [reader.varint(), reader.byte(), reader.byte()]
      if (flags > (REPAIR | MORE | FOREIGN)) reader.invalid('unknown flags in a changes message')
      const cause = flags & REPAIR ? 'repair' : 'live'
      const [more, foreign] = [(flags & MORE) !== 0, (flags & FOREIGN) !== 0]
      return { push, hops, cause, more, foreign, told: told.read(reader), lives: changedIncarnations.read(reader) }
    },
  },
  'short-changes': {
    write(writer, message) {
      writer.varint(message.push)
      writer.byte(message.hops)
      flag.write(writer, message.foreign)
      told.write(writer, message.told)
      writeUint32(writer, message.check)
      writer.append(message.changes)
    },
    read(reader) {
      const [push, hops, foreign] = [reader.varint(), reader.byte(), flag.read(reader)]
      const head = { push, hops, foreign, told: told.read(reader), check: readUint32(reader) }
      return { ...head, changes: reader.view(reader.remaining) }
    },
  },
  'want-whole': record({ pushes }),
  ack: record({ pushes }),
  digest: record({
    root: hash,
    count: varint(),
    from: varint(digestCellsTotalMax),
    cells: list(cell, CELL_BYTES, digestCellsMax),
  }),
  equal: record({ root: hash }),
  more: record({ root: hash, from: varint(digestCellsTotalMax), count: varint(digestCellsMax) }),
  frontiers: {
    write(writer, { complete, answer, unknown, lives }) {
      writer.byte((complete ? COMPLETE : 0) | (answer ? ANSWER : 0))
      hashes.write(writer, unknown)
      frontiers.write(writer, lives)
    },
    read(reader) {
      const flags = reader.byte()
      if (flags > (COMPLETE | ANSWER)) reader.invalid('unknown flags in a frontiers message')
      const [complete, answer] = [(flags & COMPLETE) !== 0, (flags & ANSWER) !== 0]
      const unknown = hashes.read(reader)
      return { complete, answer, unknown, lives: frontiers.read(reader) }
    },
  },
  want: record({
    life: key,
    ranges: list(record({ actor, from: counter, to: counter }), WANTED_BYTES, vectorEntriesMax),
  }),
  ranges: record({ from: hash, ranges: list(range, RANGE_BYTES, rangesMax) }),
  part: {
    write(writer, { life, ended, transfer, total, offset, bytes: piece }) {
      key.write(writer, life)
      flag.write(writer, ended)
      hash.write(writer, transfer)
      for (const value of [total, offset, piece.length]) writer.varint(value)
      writer.append(piece)
    },
    read(reader) {
      const head = { life: key.read(reader), ended: flag.read(reader), transfer: hash.read(reader) }
      const total = reader.varint()
      const offset = reader.varint(total)
      return { ...head, total, offset, bytes: reader.view(reader.varint(total - offset)) }
    },
  },
  'want-part': record({ life: key, transfer: hash, offset: varint() }),
  checksum: record({ life: key, item: hash, state: hash, answer: flag }),
  forks: record({
    forks: list(record({ life: key, proof: { write: writeProof, read: readProof } }), FORK_BYTES, forksPerMessageMax),
  }),
  chain: record({
    life: key,
    actor,
    boundaries: { write: writeBoundaries, read: readBoundaries },
    heirs: list(actor, ACTOR_BYTES, renamedActorsMax),
  }),
  ping: probe,
  pong: probe,
  links: record({
    costs: list(record({ region: nodeId, lowMs: varint(), highMs: varint() }), COST_BYTES, reportedRegionsMax),
  }),
  roster: record({
    digest: hash,
    wantsReply: flag,
    entries: list(rosterEntry, ROSTER_ENTRY_BYTES, membersPerMessageMax),
  }),
  presence: record({
    news: list(
      record({ node: nodeId, sequence: varint(), state: bytes(presenceBytesMax) }),
      PRESENCE_BYTES,
      membersPerMessageMax,
    ),
  }),
}
