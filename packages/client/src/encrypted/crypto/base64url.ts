/** Base64url without padding. It uses the platform's codec, which is far faster on snapshots than that of `core`. */
import { nodeModule } from './node-modules.ts'

const CHUNK = 8_190
/** What may follow the last group of four. Unused bits must be zero, or the same bytes would have several texts. */
const TAIL = /^(|.[AQgw]|..[AEIMQUYcgkosw048])$/

type Bytes = Uint8Array<ArrayBuffer>

/** Current browsers have this method. */
interface NativeDecoder {
  setFromBase64?(text: string, options: { alphabet: 'base64url' }): { written: number }
}

export function toText(bytes: Uint8Array): string {
  let text = ''
  for (let at = 0; at < bytes.length; at += CHUNK) {
    text += btoa(Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + CHUNK)))
  }
  return text.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
}

/** Returns no bytes for malformed text. Nothing that is decoded may be empty, so it then fails verification. */
export function toBytes(text: string): Bytes {
  const bytes = new Uint8Array(Math.floor((text.length * 3) / 4))
  // Decoders skip some invalid characters. That shortens the result, which is much cheaper to check than the text.
  const isValid = TAIL.test(text.slice(text.length - (text.length % 4))) && decodeInto(bytes, text) === bytes.length
  return isValid ? bytes : new Uint8Array()
}

/** Returns the number of bytes written. */
function decodeInto(bytes: Bytes & NativeDecoder, text: string): number {
  try {
    return (
      bytes.setFromBase64?.(text, { alphabet: 'base64url' }).written ??
      decodeInNode(bytes, text) ??
      decodeWithAtob(bytes, text)
    )
  } catch (error) {
    if ((error as Error).name === 'SyntaxError') return 0
    throw error
  }
}

function decodeInNode(bytes: Bytes, text: string): number | undefined {
  // `Buffer` accepts both alphabets, and ignores the high byte of a character.
  if (text.includes('+') || text.includes('/') || /[\u0100-\uffff]/.test(text)) return 0
  return nodeModule('node:buffer')?.Buffer.from(bytes.buffer).write(text, 'base64url')
}

function decodeWithAtob(bytes: Bytes, text: string): number {
  if (/[^\w-]/.test(text)) return 0
  const binary = atob(text.replaceAll('-', '+').replaceAll('_', '/'))
  for (let i = 0; i < binary.length; i += 1) bytes[i] = binary.charCodeAt(i)
  return binary.length
}
