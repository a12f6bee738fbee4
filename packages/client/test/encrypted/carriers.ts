/** Looks beneath encrypted documents: at their envelopes, and at what a set of keys opens. */
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { keyRecords, saltsOf } from '../../src/encrypted/content/carrier.ts'
import { openEnvelope } from '../../src/encrypted/content/envelope.ts'
import { decodePart } from '../../src/encrypted/content/parts.ts'
import { toBytes } from '../../src/encrypted/crypto/base64url.ts'
import type { KeyPair } from '../../src/encrypted/crypto/key-pair.ts'
import { loadDoc } from '../../src/encrypted/document/plaintext.ts'
import { DocumentKeys } from '../../src/encrypted/keys/document-keys.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import type { Note } from './support.ts'

export const bridgeOf = (doc: Note) => replicaOfDocument(doc).bridge
export const kindsOf = (doc: Note) =>
  bridgeOf(doc)
    .inbox.accepted.map(({ part }) => part.kind)
    .sort()
export const problemsOf = (doc: Note) => documentEncryption(doc).status.problems.map(({ code }) => code)
export const versionOf = (doc: Note) => [...bridgeOf(doc).carrier.doc.version().entries()].sort().join()

/** Limits under which documents compact only when a test calls `compact`. */
export const manual = { compactionDelayMsMax: 3_600_000 }

/** Takes steps of compaction until none is left. */
export async function compact(doc: Note): Promise<void> {
  for (let before = ''; before !== versionOf(doc);) {
    before = versionOf(doc)
    await bridgeOf(doc).compact()
    await bridgeOf(doc).carrier.saved()
  }
}

/** Tries every key that `pairs` yield on every envelope of `doc`, whatever the roles, and returns the text found. */
export async function readableWith(pairs: readonly KeyPair[], doc: Note): Promise<string> {
  const { carrier, inbox, options } = bridgeOf(doc)
  const envelopes = [...inbox.envelopes.values()]
  const { root } = carrier.doc
  const { byEpoch } = await new DocumentKeys(options.id).read(keyRecords(root), saltsOf(root), pairs)
  let found = ''
  for (const { text, sender, part: known } of envelopes) {
    for (const key of byEpoch.values()) {
      const body = sender && (await openEnvelope({ ...sender, key }, toBytes(text)))
      const part = body && known && decodePart(known.kind, body)
      if (part?.kind === 'snapshot') found += JSON.stringify(loadDoc(options, [part]).toJSON())
      else found += Buffer.concat(part?.records.map(({ bytes }) => bytes) ?? []).toString('latin1')
    }
  }
  return found
}

/** Keeps a document without a key log, as 0.3.0 did until it was shared. */
export function keepPrivate(doc: Note): Note {
  Object.defineProperty(bridgeOf(doc), 'lacksLog', { value: false })
  return doc
}
