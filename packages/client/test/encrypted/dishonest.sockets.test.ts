// Release test: many devices.
/** A server that tampers with carriers. It is the real one, except that its backend may also rewrite key logs. */

import { Doc, readChangeRecord } from '@joinery/core'
import { describe, expect, it, vi } from 'vitest'
import { type Carrier, carrierSchema, ENVELOPES, KEYS, piecesOf, SALTS } from '../../src/encrypted/content/carrier.ts'
import { hashOfRecord } from '../../src/encrypted/crypto/signed.ts'
import { sealPart } from '../../src/encrypted/document/outbox.ts'
import { loadDoc } from '../../src/encrypted/document/plaintext.ts'
import { recoveredReader } from '../../src/encrypted/export/recovered-reader.ts'
import type { Keyring } from '../../src/encrypted/identity/keyring.ts'
import { nextPin } from '../../src/encrypted/identity/pins.ts'
import { DocumentKeys } from '../../src/encrypted/keys/document-keys.ts'
import { Membership } from '../../src/encrypted/keys/membership.ts'
import { memberOf, nextKeyEntry } from '../../src/encrypted/keys/next-entry.ts'
import { withoutRenewal } from '../../src/encrypted/members/renewal.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { bridgeOf, compact, keepPrivate, manual, problemsOf, readableWith } from './carriers.ts'
import { actorOf } from './records.ts'
import {
  addDevice,
  type Device,
  expectBody,
  expectState,
  ID,
  type Note,
  schema,
  startDevice,
  startShared,
  until,
  write,
} from './support.ts'

vi.mock('../../../server/src/features/encryption/fields.ts', async (original) => ({
  ...(await original<object>()),
  checkIncoming() {},
}))

type Entry = [key: string, value: string]
type Field = typeof ENVELOPES | typeof KEYS | typeof SALTS
type Scene = Awaited<ReturnType<typeof startScene>>

const OTHER = 'private/other'
const options = { limits: manual }
const entriesOf = (doc: Note, field: Field) =>
  Object.entries(bridgeOf(doc).carrier.doc.toJSON()[field] ?? {}) as Entry[]
const altered = (text: string) => `${text.slice(0, 20)}${text[20] === 'A' ? 'B' : 'A'}${text.slice(21)}`

/** Ann has shared "one" with Ben, and added " two" and " three" in an envelope each. */
async function startScene() {
  const shared = await startShared(options)
  const backend = shared.at.client('backend')
  async function append(words: string): Promise<Entry> {
    await write(shared.anns, words)
    return piecesOf(bridgeOf(shared.anns).inbox.accepted.at(-1)!.text)[0]!
  }
  const [two, three] = [await append(' two'), await append(' three')]
  await expectBody(shared.bens, 'one two three')
  async function tamper(change: (root: Carrier) => unknown, id = ID): Promise<void> {
    const carrier = backend.open(id, carrierSchema)
    await carrier.loaded
    carrier.change((root) => void change(root))
    await carrier.saved()
  }
  const put = (field: Field, entries: Entry[]) => tamper((root) => entries.map((entry) => root[field].setLww(...entry)))
  const drop = (field: Field, entries: Entry[]) => tamper((root) => entries.map(([key]) => root[field].remove(key)))
  return { ...shared, two, three, tamper, put, drop }
}

async function reopen(device: Device, id = ID): Promise<Note> {
  await device.restart()
  const doc = await device.open(id)
  await until(() => bridgeOf(doc).passes.progress.isLive)
  return doc
}

/** Seals an edit with the key that a device has, whatever its role. */
function envelopeBy(doc: Note): Entry[] {
  const { options, membership } = bridgeOf(doc)
  const change = loadDoc({ context: options.context, schema, types: undefined }, []).change(({ body }) =>
    body.insert(0, 'forged'),
  )
  return piecesOf(sealPart(membership!.sealer!, { kind: 'changes', records: [readChangeRecord(change!)] }))
}

async function otherDocument({ ann }: Scene): Promise<Note> {
  const other = await ann.open(OTHER)
  await write(other, 'other')
  await documentEncryption(other).share('user:ben')
  return other
}

type Keys = Pick<Keyring, 'identity' | 'keys'>

/** Starts a log whose owners are `people`. The first of them signs it. */
async function firstEntry(id: string, people: Keys[], { name = '', overrides = [] as string[] } = {}): Promise<string> {
  const set = people.map(({ identity: { who, root, key } }, i) => {
    const keys = { identity: root, sign: key.sign, kem: key.kem }
    return { id: `${i}`.repeat(12), who: name || who, role: 'owner', history: true, ...keys } as const
  })
  const { keys } = people[0]!
  const empty = new Membership(await new DocumentKeys(id).read([], [], keys), undefined)
  return nextKeyEntry(empty, { set, overrides }, { id: set[0]!.id, pair: keys[0]! })
}

const ALL = 'one two three'
/** What the server does, what an open document reports, and what a restarted or fresh device reports and shows. */
const cases: [string, (scene: Scene) => Promise<unknown>, string[], string[], string][] = [
  ['drops an envelope', (s) => s.drop(ENVELOPES, [s.two]), ['removed'], ['missing'], 'one'],
  [
    'alters an envelope',
    (s) => s.put(ENVELOPES, [[s.two[0], altered(s.two[1])]]),
    ['invalid', 'removed'],
    ['invalid', 'missing'],
    'one',
  ],
  [
    'repeats an envelope',
    (s) => s.put(ENVELOPES, [s.two, [altered(s.two[0]), s.two[1]]]),
    ['invalid'],
    ['invalid'],
    ALL,
  ],
  [
    'exchanges two envelopes',
    (s) =>
      s.put(ENVELOPES, [
        [s.two[0], s.three[1]],
        [s.three[0], s.two[1]],
      ]),
    ['invalid', 'removed'],
    ['invalid'],
    'one',
  ],
  [
    'stores an envelope under a shorter key',
    (s) => s.put(ENVELOPES, [[s.two[0].slice(0, 8), s.two.join('').slice(8)]]),
    ['invalid'],
    ['invalid'],
    ALL,
  ],
  [
    'invents an envelope',
    (s) =>
      s.put(ENVELOPES, [
        ['', '.'],
        ['ü', '!'],
      ]),
    ['invalid'],
    ['invalid'],
    ALL,
  ],
  [
    'adds the envelopes of another document',
    async (s) => s.put(ENVELOPES, entriesOf(await otherDocument(s), ENVELOPES)),
    ['no-key'],
    ['no-key'],
    ALL,
  ],
  [
    'adds the log of another document',
    async (s) => s.put(KEYS, entriesOf(await otherDocument(s), KEYS)),
    ['bad-key-entry'],
    ['bad-key-entry'],
    ALL,
  ],
  [
    'repeats and alters a log entry',
    (s) =>
      s.put(
        KEYS,
        entriesOf(s.anns, KEYS).flatMap(([, entry]): Entry[] => [
          ['a', entry],
          ['b', altered(entry)],
        ]),
      ),
    ['bad-key-entry'],
    ['bad-key-entry'],
    ALL,
  ],
  [
    'relays a reader',
    async (s) => {
      await documentEncryption(s.anns).share('user:ben', { role: 'reader' })
      await until(() => bridgeOf(s.bens).membership?.self?.role === 'reader')
      await s.put(ENVELOPES, envelopeBy(s.bens))
    },
    ['unauthorized'],
    ['unauthorized'],
    ALL,
  ],
  [
    'relays a removed member',
    async (s) => {
      await documentEncryption(s.anns).remove('user:ben')
      await s.put(ENVELOPES, envelopeBy(s.bens))
    },
    ['unauthorized'],
    ['unauthorized'],
    ALL,
  ],
]

it.each(cases)('notices a server that %s', async (_, act, whileOpen, later, body) => {
  const scene = await startScene()
  const { at, ann, anns } = scene
  await act(scene)
  await expect.poll(() => problemsOf(anns)).toEqual(whileOpen)
  expect([anns.toJSON().body, anns.status.lastError?.code]).toEqual([ALL, 'CLIENT_REFUSED'])
  for (const doc of [await reopen(ann), await (await addDevice(at, 'ann', ann, options)).open()]) {
    expect([problemsOf(doc), doc.toJSON().body]).toEqual([later, body])
  }
})

it('waits for an envelope that arrives after its successor', async () => {
  const { ben, two, drop, put } = await startScene()
  await drop(ENVELOPES, [two])
  await reopen(ben)
  const doc = await reopen(ben)
  expect(problemsOf(doc)).toEqual(['missing'])
  await put(ENVELOPES, [two])
  await expectBody(doc, ALL)
  expect(problemsOf(doc)).toEqual([])
})

it('puts altered content back, and lets an owner delete what it has rejected', async () => {
  const { ann, anns, two, put } = await startScene()
  await put(ENVELOPES, [
    [two[0], altered(two[1])],
    ['short', 'junk'],
  ])
  await until(() => problemsOf(anns).length > 0)
  await compact(anns)
  await documentEncryption(anns).discardRejected()
  const doc = await reopen(ann)
  expect([problemsOf(doc), doc.toJSON().body]).toEqual([[], ALL])
})

it('uses no dot twice after its last envelope was dropped', async () => {
  const { ann, anns, bens, three, drop, put } = await startScene()
  await drop(ENVELOPES, [three])
  await until(() => problemsOf(anns).length > 0)
  const doc = await reopen(ann)
  await write(doc, ' four')
  await put(ENVELOPES, [three])
  for (const each of [doc, bens])
    await expect.poll(() => each.toJSON().body?.split(' ').sort().join()).toBe('four,one,three,two')
})

it('notices a log that was replaced by that of another document', async () => {
  const scene = await startScene()
  const { at, ann, anns, drop, put } = scene
  await drop(KEYS, entriesOf(anns, KEYS))
  await put(KEYS, entriesOf(await otherDocument(scene), KEYS))
  await expectState(anns, 'forked')
  await expectState(await reopen(ann), 'forked')
  expect(problemsOf(await (await addDevice(at, 'ann', ann, options)).open())).toEqual(['no-key', 'bad-key-entry'])
})

it.each(['open', 'restarted'])('encrypts nothing for a member whose removal was rolled back: %s', async (how) => {
  const { ann, anns, bens, drop } = await startScene()
  await documentEncryption(anns).remove('user:ben')
  await write(anns, ' secret')
  await drop(
    KEYS,
    entriesOf(anns, KEYS).filter(([key]) => !key.startsWith('.')),
  )
  const doc = how === 'open' ? anns : await reopen(ann)
  await expectState(doc, 'forked')
  expect(doc.access.mayWrite()).toBe(false)
  await documentEncryption(doc).resolveFork()
  await compact(doc)
  expect(await readableWith(bridgeOf(bens).keyring.keys, doc)).not.toContain('secret')
  expect(problemsOf(doc)).toContain('no-key')
})

it('does not follow a branch by which a removed owner returns', async () => {
  const { anns, bens, put } = await startScene()
  const sharing = documentEncryption(anns)
  await sharing.share('user:ben', { role: 'owner' })
  await until(() => bens.access.role === 'owner')
  const former = bridgeOf(bens).membership!
  await sharing.remove('user:ben')
  await write(anns, ' secret')
  const overrides = [bridgeOf(anns).membership!.head!.hash]
  const entry = await nextKeyEntry(former, { overrides }, { id: former.self!.id, pair: former.sealer!.pair })
  await put(KEYS, [[`${former.head!.hash}.${hashOfRecord(entry)}`, entry]])
  await put(ENVELOPES, envelopeBy(bens))
  await expectState(anns, 'forked')
  await sharing.resolveFork()
  await compact(anns)
  expect(await readableWith(bridgeOf(bens).keyring.keys, anns)).not.toContain('secret')
  expect([sharing.status.state, sharing.status.members.length, anns.toJSON().body]).toEqual([
    'ready',
    1,
    `${ALL} secret`,
  ])
})

it('tells a writer why it cannot follow a former owner, and forgets its branch in a sign-out', async () => {
  const { at, anns, bens, put } = await startScene()
  const [sharing, cy] = [documentEncryption(anns), await startDevice(at, 'cy', options)]
  await cy.keys.loaded
  await sharing.share('user:cy', { role: 'writer' })
  await sharing.share('user:ben', { role: 'owner' })
  await until(() => bridgeOf(bens).membership!.self!.role === 'owner')
  const former = bridgeOf(bens).membership!
  await sharing.remove('user:ben')
  const cys = await cy.open()
  await expectState(cys, 'invited')
  await documentEncryption(cys).accept()
  const overrides = [bridgeOf(anns).membership!.head!.hash]
  const entry = await nextKeyEntry(former, { overrides }, { id: former.self!.id, pair: former.sealer!.pair })
  await put(KEYS, [[`${former.head!.hash}.${hashOfRecord(entry)}`, entry]])
  await expectState(cys, 'forked')
  await expect(documentEncryption(cys).resolveFork()).rejects.toMatchObject({
    code: 'ENCRYPTION_NOT_OWNER',
    message: expect.stringContaining('the other branch'),
  })
  const code = await cy.keys.createRecoveryCode()
  await cy.keys.signOut()
  await cy.restart()
  await cy.keys.recover(code)
  await expectState(await cy.open(), 'ready')
})

describe.each(['a contact', 'a stranger', 'nobody'])('a log by %s on a private document', (author) => {
  it.each([
    ['nothing', 'conflict'],
    [ENVELOPES, 'invited'],
    [SALTS, 'invited'],
  ] as const)('is not followed if the server deletes %s', async (deleted, state) => {
    const { at, ann, anns, bens, tamper } = await startScene()
    const diary = keepPrivate(await ann.open(OTHER))
    await write(diary, 'secret')
    const { keyring } = bridgeOf(author === 'a contact' ? bens : await (await startDevice(at, 'eve')).open())
    const entry = await firstEntry(
      OTHER,
      [keyring, bridgeOf(anns).keyring],
      author === 'nobody' ? { name: author } : {},
    )
    await tamper((root) => {
      root[KEYS].setLww(`.${hashOfRecord(entry)}`, entry)
      if (deleted !== 'nothing') for (const key of root[deleted].keys()) root[deleted].remove(key)
    }, OTHER)
    await expectState(diary, state)
    await compact(diary)
    const doc = await reopen(ann, OTHER)
    await expectState(doc, state)
    if (deleted === 'nothing') await expectState(await (await addDevice(at, 'ann', ann)).open(OTHER), state)
    await documentEncryption(doc).accept({ privateEdits: 'discard' })
    await write(doc, 'public')
    await compact(doc)
    const found = await readableWith(keyring.keys, doc)
    expect([found.includes('public'), found.includes('secret')]).toEqual([true, false])
  })
})

it('moves no content into the log of a contact that overrides the real one', async () => {
  const { at, ann, anns, put } = await startScene()
  const { keyring } = bridgeOf(await (await startDevice(at, 'eve')).open('private/eve'))
  await documentEncryption(await ann.open(OTHER)).share('user:eve')
  const overrides = [bridgeOf(anns).membership!.head!.hash]
  await put(KEYS, [['forged', await firstEntry(ID, [keyring, bridgeOf(anns).keyring], { overrides })]])
  const doc = await (await addDevice(at, 'ann', ann, options)).open()
  await documentEncryption(doc).accept({ privateEdits: 'discard' })
  await compact(doc)
  expect([await readableWith(keyring.keys, doc), problemsOf(doc)]).toEqual(['', ['no-key']])
})

it('reports in an export that a log hides private edits', async () => {
  const { ann, bens, tamper } = await startScene()
  const [code, diary] = [await ann.keys.createRecoveryCode(), keepPrivate(await ann.open(OTHER))]
  await write(diary, 'secret')
  const entry = await firstEntry(OTHER, [bridgeOf(bens).keyring])
  await tamper((root) => root[KEYS].setLww('forged', entry), OTHER)
  await expectState(diary, 'waiting-for-key')
  const { keyring, carrier } = bridgeOf(diary)
  const read = await recoveredReader('user:ann', code, async () => keyring.listing.list)
  const stored = Doc.load(carrier.doc.snapshot(), { actor: actorOf('reader') })
  expect(await read!(OTHER, stored)).toEqual({ problems: ['it has private edits that conflict with its key log'] })
})

describe('a removed device', () => {
  /** Ann also has a private diary, and has removed a device that keeps the keys `stolen`. */
  async function startRemoved() {
    const scene = await startScene()
    const { at, ann, anns } = scene
    const diary = keepPrivate(await ann.open(OTHER))
    await write(diary, 'old')
    await (await addDevice(at, 'ann', ann)).client.close()
    const { keyring, membership } = bridgeOf(anns)
    const stolen = { identity: keyring.identity, keys: keyring.keys, listing: keyring.listing }
    await ann.keys.removeDevice(ann.keys.status.devices[1]!.id)
    return { ...scene, diary, keyring, stolen, former: membership! }
  }

  it.each([
    ['keeps', 'conflict'],
    ['deletes', 'invited'],
  ] as const)('cannot share a private document if the server %s later edits', async (how, state) => {
    const { at, ann, diary, stolen, tamper } = await startRemoved()
    await write(diary, ' secret')
    const entry = await firstEntry(OTHER, [stolen])
    const later = bridgeOf(diary).inbox.accepted.filter(({ sender }) => sender.sign !== stolen.identity.key.sign)
    await tamper((root) => {
      root[KEYS].setLww(`.${hashOfRecord(entry)}`, entry)
      if (how === 'deletes') for (const { id } of later) root[ENVELOPES].remove(id)
    }, OTHER)
    await expectState(diary, state)
    expect(documentEncryption(diary).status.invitedBy).toBeUndefined()
    if (how === 'keeps') await expectState(await (await addDevice(at, 'ann', ann, options)).open(OTHER), state)
    await documentEncryption(diary).accept({ privateEdits: 'discard' })
    await compact(diary)
    expect(diary.toJSON().body).toBe('old')
    expect(await readableWith(stolen.keys, diary)).not.toContain('secret')
  })

  it.each(['adds a stranger', 'poses as a new key'])(
    'reads nothing of an unshared document after it %s',
    async (how) => {
      const { at, ann, tamper } = await startScene()
      const diary = await ann.open(OTHER)
      await write(diary, 'old')
      const [former, lost] = [bridgeOf(diary).membership!, await addDevice(at, 'ann', ann)]
      // The thief is faster than the renewal of the diary's key.
      void withoutRenewal(bridgeOf(diary).keyring, () => new Promise(() => {}))
      await Promise.all([diary.close(), lost.client.close()])
      await ann.keys.removeDevice(ann.keys.status.devices[1]!.id)
      const [self, evesKeys] = [former.self!, bridgeOf(await (await startDevice(at, 'eve')).open()).keyring]
      const current = bridgeOf(await ann.open()).keyring.identity
      const set = [
        how === 'adds a stranger' ? memberOf(evesKeys.identity, { ...self, id: 'eve' }) : memberOf(current, self),
      ]
      const entry = await nextKeyEntry(former, { set }, { id: self.id, pair: former.sealer!.pair })
      await tamper((root) => root[KEYS].setLww(`${former.head!.hash}.${hashOfRecord(entry)}`, entry), OTHER)
      const doc = await ann.open(OTHER)
      await until(() => bridgeOf(doc).membership!.held.log.nodes.length > 1)
      if (how === 'adds a stranger') return expect(documentEncryption(doc).status.state).toBe('invited')
      await write(doc, ' secret')
      expect(bridgeOf(doc).membership!.head!.entry.epoch).not.toBe(JSON.parse(entry.slice(86)).epoch)
    },
  )

  it('cannot undo the new key of a shared document by a fork', async () => {
    const { anns, stolen, former, put } = await startRemoved()
    await write(anns, ' secret')
    const overrides = [bridgeOf(anns).membership!.head!.hash]
    const entry = await nextKeyEntry(former, { overrides }, { id: former.self!.id, pair: former.sealer!.pair })
    await put(KEYS, [[`${former.head!.hash}.${hashOfRecord(entry)}`, entry]])
    await expectState(anns, 'forked')
    await documentEncryption(anns).resolveFork()
    expect([bridgeOf(anns).state, bridgeOf(anns).membership!.head!.entry.overrides]).toEqual([
      'ready',
      [hashOfRecord(entry)],
    ])
    expect(await readableWith(stolen.keys, anns)).not.toContain('secret')
  })

  it('can neither replace nor add a contact, even after another change of key', async () => {
    const { at, ann, ben, keyring, stolen } = await startRemoved()
    const eves = await (await startDevice(at, 'eve')).open('private/eve')
    for (const who of ['user:ben', 'user:eve'])
      await keyring.update(async () => nextPin(stolen, { ...bridgeOf(eves).keyring.identity, who }))
    await ann.keys.createRecoveryCode()
    const [code, next] = [await ann.keys.createRecoveryCode(), await startDevice(at, 'ann')]
    await next.keys.recover(code)
    for (const doc of [eves, await ben.open('private/ben')]) await documentEncryption(doc).share('user:ann')
    for (const device of [ann, next]) {
      expect(device.keys.knownFingerprintOf('user:ben')).toBe(ben.keys.status.fingerprint)
      await expectState(await device.open('private/eve'), 'invited')
      for (const id of [ID, OTHER, 'private/ben']) await expectState(await device.open(id), 'ready')
    }
  })
})
