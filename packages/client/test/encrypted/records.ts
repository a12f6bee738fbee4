/** Identities and changes that are made without a client. */
import { type ChangeRecord, defineSchema, HybridClock, parseActorId, SchemaDoc, text } from '@joinery/core'
import { INCARNATION } from '../../src/encrypted/content/parts.ts'
import { KeyPair } from '../../src/encrypted/crypto/key-pair.ts'
import {
  holderOf,
  type Identity,
  type IdentityChange,
  readIdentities,
  unlock,
} from '../../src/encrypted/identity/identity-log.ts'
import { nextIdentityEntry } from '../../src/encrypted/identity/next-entry.ts'

export const ANN = 'user:ann'
const schema = defineSchema({ body: text() })

export const pairOf = (seed: number) => new KeyPair(new Uint8Array(32).fill(seed))
export const actorOf = (name: string) => ({
  id: parseActorId(`${name}~0000000000000000`),
  clock: new HybridClock(() => 1_000),
})
export const currentOf = async (list: readonly string[], who = ANN) =>
  (await readIdentities(who, list)).at(-1) as Identity

export async function newIdentity(signer: KeyPair, who = ANN): Promise<string[]> {
  const add = await holderOf(signer, 'device', 'laptop', '')
  return [await nextIdentityEntry(who, undefined, { add }, { signer, keys: [] })]
}

export async function extended(list: readonly string[], signer: KeyPair, change: IdentityChange): Promise<string[]> {
  const identity = await currentOf(list)
  return [...list, await nextIdentityEntry(ANN, identity, change, { signer, keys: await unlock(identity, signer) })]
}

export function newAuthor(name: string) {
  const doc = new SchemaDoc({ actor: actorOf(name), schema, copies: true, incarnation: INCARNATION })
  const records: ChangeRecord[] = []
  doc.subscribe(({ origin, record }) => origin === 'local' && record && records.push(record))
  return { doc, records, write: (words: string) => doc.change(({ body }) => body.insert(body.length, words)) }
}
