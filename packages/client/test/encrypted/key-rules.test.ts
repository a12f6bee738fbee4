/** Entries that are correctly signed, but have unusual keys. */
import { expect, it } from 'vitest'
import { toText } from '../../src/encrypted/crypto/base64url.ts'
import { wrap } from '../../src/encrypted/crypto/key-pair.ts'
import { signRecord } from '../../src/encrypted/crypto/signed.ts'
import { label } from '../../src/encrypted/crypto/symmetric.ts'
import { approvalCodeOf, holderOf, proofOf, unlock } from '../../src/encrypted/identity/identity-log.ts'
import { nextPin, pinOf } from '../../src/encrypted/identity/pins.ts'
import { dropsKey, type LogNode, type Member } from '../../src/encrypted/keys/key-log.ts'
import { ANN, currentOf, extended, newIdentity, pairOf } from './records.ts'

const [laptop, phone, other] = [pairOf(1), pairOf(2), pairOf(3)]
const first = await newIdentity(laptop)
const { root } = await currentOf(first)
const [add, another] = [await holderOf(phone, 'device', 'phone', root), await holderOf(other, 'device', 'other', root)]
const list = await extended(first, laptop, { add })

it('wraps concurrently, with long and non-ASCII ids', async () => {
  await Promise.all(
    ['', 'é😀'.repeat(5_000), '\ud800'].map(async (id, i) => {
      const pair = pairOf(i)
      const wrapped = await wrap(pair.seed, await pair.publicKeys(), label('test', id))
      expect(await pair.unwrap(wrapped, label('test', id))).toEqual(pair.seed)
      expect(await pair.unwrap(wrapped, label('test', '\ufffd'))).toBeUndefined()
      expect(await pair.unwrap('', label('test', id))).toBeUndefined()
    }),
  )
})

it.each([0, 255])('removes a device although another has a malformed key of bytes %i', async (byte) => {
  const before = await extended(list, phone, { add: { ...another, kem: toText(new Uint8Array(1_216).fill(byte)) } })
  const after = await currentOf(await extended(before, laptop, { remove: phone.sign }))
  expect(after.wraps.map(({ data }) => data !== '')).toEqual([true, false])
  expect(await unlock(after, laptop)).toHaveLength(2)
})

it('ignores a key of the wrong length', async () => {
  expect(await currentOf(await extended(first, laptop, { add: { ...add, kem: 'AAAA' } }))).toMatchObject({ head: root })
})

it('ignores a claim to the key of another person', async () => {
  const { key } = await currentOf(await newIdentity(other, 'user:ben'), 'user:ben')
  const record = signRecord(laptop, label('identity', ANN), { previous: root, by: laptop.sign, key, wraps: [] })
  expect(await currentOf([...first, `entry:${record}`])).toMatchObject({ head: root })
})

it('ignores another encryption key for a device, also after its removal', async () => {
  for (const before of [list, await extended(list, laptop, { remove: phone.sign })]) {
    const after = await extended(before, laptop, { add: { ...add, kem: another.kem } })
    expect(await currentOf(after)).toEqual(await currentOf(before))
  }
})

it('ignores a second recovery code', async () => {
  const before = await extended(first, laptop, { add: { ...add, kind: 'recovery' } })
  const after = await extended(before, laptop, { add: { ...another, kind: 'recovery' } })
  expect(await currentOf(after)).toEqual(await currentOf(before))
})

it('does not accept an approval code for another identity', async () => {
  const invented = await newIdentity(other)
  const proof = proofOf(approvalCodeOf(phone, root), (await currentOf(invented)).root)
  expect(await unlock(await currentOf(await extended(invented, other, { add: { ...add, proof } })), phone)).toEqual([])
})

it('requires a new epoch although the signing key of a member stays in the log', () => {
  const member: Member = { ...add, id: 'a', role: 'writer', identity: root, history: true }
  const twin = { ...member, id: 'b' }
  const parent = { members: [member, twin] } as Partial<LogNode> as LogNode
  expect(dropsKey(parent, [member, twin])).toBe(false)
  expect(dropsKey(parent, [member])).toBe(true)
  expect(dropsKey(parent, [member, { ...twin, kem: another.kem }])).toBe(true)
})

it('keeps the pins of earlier keys if the new key has no list of them', async () => {
  const ownerOf = async (items: string[]) => {
    const identity = await currentOf(items)
    return { listing: { list: items, identities: [identity] }, keys: await unlock(identity, laptop) }
  }
  const ben = await currentOf(await newIdentity(other, 'user:ben'), 'user:ben')
  const after = await extended([...list, nextPin(await ownerOf(list), ben) ?? ''], laptop, { remove: phone.sign })
  expect(pinOf(await ownerOf(after), 'user:ben')).toMatchObject({ identity: ben.root, isConfirmed: true })
})
