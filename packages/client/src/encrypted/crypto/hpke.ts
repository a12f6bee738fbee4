/** HPKE (RFC 9180) with X-Wing. It is loaded on demand, because only a new key needs it. */
import { Aes256Gcm, CipherSuite, DeserializeError, EncapError, HkdfSha256, HpkeError } from '@hpke/core'
import { XWing } from '@hpke/hybridkem-x-wing'

const kem = new XWing()
const suite = new CipherSuite({ kem, kdf: new HkdfSha256(), aead: new Aes256Gcm() })

export async function publicKeyOf(privateKey: Uint8Array): Promise<Uint8Array> {
  const { publicKey } = await kem.generateKeyPairDerand(privateKey)
  return new Uint8Array(await kem.serializePublicKey(publicKey))
}

/** Returns no bytes for a malformed key. */
export async function seal(secret: Uint8Array, publicKey: Uint8Array, info: Uint8Array): Promise<Uint8Array> {
  try {
    const recipientPublicKey = await kem.deserializePublicKey(publicKey)
    const { enc, ct } = await suite.seal({ recipientPublicKey, info }, secret)
    return Uint8Array.from([...new Uint8Array(enc), ...new Uint8Array(ct)])
  } catch (error) {
    if (error instanceof DeserializeError || error instanceof EncapError) return new Uint8Array()
    throw error
  }
}

/** Returns undefined if the secret was not sealed for this key and `info`. */
export async function open(
  sealed: Uint8Array,
  privateKey: Uint8Array,
  info: Uint8Array,
): Promise<Uint8Array | undefined> {
  const recipientKey = await kem.deserializePrivateKey(privateKey)
  try {
    const enc = sealed.slice(0, kem.encSize)
    return new Uint8Array(await suite.open({ recipientKey, enc, info }, sealed.slice(kem.encSize)))
  } catch (error) {
    if (error instanceof HpkeError) return undefined
    throw error
  }
}
