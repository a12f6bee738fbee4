/** A document in which a later version of the SDK has written. */
import { expect, it } from 'vitest'
import { replicaOfDocument } from '../../src/encrypted/client-encryption.ts'
import { ENVELOPES, piecesOf } from '../../src/encrypted/content/carrier.ts'
import { type Kind, type Sealer, sealEnvelope } from '../../src/encrypted/content/envelope.ts'
import { toText } from '../../src/encrypted/crypto/base64url.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { expectState, startShared } from './support.ts'

it('neither edits the document nor discards the envelope as damage', async () => {
  const { anns, bens } = await startShared()
  const { carrier, membership } = replicaOfDocument(bens).bridge
  const text = toText(sealEnvelope(membership?.sealer as Sealer, 'later' as Kind, new Uint8Array()))
  carrier.change((root) => root[ENVELOPES].setLww(...(piecesOf(text)[0] as [string, string])))
  await expectState(anns, 'unsupported')
  expect(() => anns.change(({ title }) => title.set('x'))).toThrow('update it')
  await expect(documentEncryption(anns).discardRejected()).rejects.toMatchObject({ code: 'ENCRYPTION_STATE' })
})
