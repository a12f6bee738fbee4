/** Base64url without padding. It uses the platform's codec, which is far faster on snapshots than that of `core`. */

const CHUNK = 8_190
/** What may follow the last group of four. Unused bits must be zero, or the same bytes would have several texts. */
const TAIL = /^(|.[AQgw]|..[AEIMQUYcgkosw048])$/

type Decode<Option> = (text: string, option: Option) => Uint8Array<ArrayBuffer>

/** Current browsers have the first function, and Node.js the second. */
function decodeNatively(text: string): Uint8Array<ArrayBuffer> | undefined {
  const { fromBase64 } = Uint8Array as { fromBase64?: Decode<object> }
  const { Buffer } = globalThis as { Buffer?: { from: Decode<string> } }
  return fromBase64?.(text, { alphabet: 'base64url' }) ?? (Buffer && new Uint8Array(Buffer.from(text, 'base64')))
}

export function toText(bytes: Uint8Array): string {
  let text = ''
  for (let at = 0; at < bytes.length; at += CHUNK) {
    text += btoa(Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + CHUNK)))
  }
  return text.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
}

/** Returns no bytes for malformed text. Nothing that is decoded may be empty, so it then fails verification. */
export function toBytes(text: string): Uint8Array<ArrayBuffer> {
  if (!TAIL.test(text.slice(text.length - (text.length % 4))) || /[^\w-]/.test(text)) return new Uint8Array()
  const decoded = decodeNatively(text)
  if (decoded) return decoded
  const binary = atob(text.replaceAll('-', '+').replaceAll('_', '/'))
  const bytes = new Uint8Array(binary.length)
  for (let i = 0; i < bytes.length; i += 1) bytes[i] = binary.charCodeAt(i)
  return bytes
}
