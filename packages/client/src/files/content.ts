/** Validates files, and filters their MIME types. */
import { refuse } from '@joinery/http-client/common'
import type { FileValue } from './storage.ts'
import type { FileContent } from './types.ts'

/** MIME types that browsers display without running scripts. */
const SHOWN =
  /^(image\/(a?png|jpeg|gif|webp|avif|bmp|hei[cf](-sequence)?|jxl|tiff)|(audio|video)\/[\w.+-]+|text\/plain|application\/(pdf|ogg))$/

/** Allowed MIME parameters. Excludes slashes, because browsers would honor a second type after a comma. */
const PARAMETER = /^ *(charset|codecs)=([\w., +-]+|"[\w., +-]+") *$/i

const ANY = 'application/octet-stream'

/**
 * Returns a MIME type that is safe to expose to the page. The declared type is untrusted, and a same-origin URL opened
 * as HTML or SVG would run its scripts in the page's origin.
 */
export function harmlessType({ type }: FileValue): string {
  const [first = '', ...parameters] = type.split(';')
  const essence = first.trim().toLowerCase()
  // Exclude XML types too, because browsers may render them as a page.
  if (!SHOWN.test(essence) || essence.endsWith('+xml')) return ANY
  return [essence, ...parameters.filter((each) => PARAMETER.test(each))].join(';')
}

/** Converts file content to a `Blob`. Throws `CLIENT_ARGUMENT`. */
export function blobOf(content: FileContent): Blob {
  // Avoid `instanceof`, since the value may come from another frame or a polyfill.
  if (typeof (content as Partial<Blob> | undefined)?.arrayBuffer === 'function') return content as Blob
  const isBytes = ArrayBuffer.isView(content) || Object.prototype.toString.call(content) === '[object ArrayBuffer]'
  if (!isBytes) refuse('CLIENT_ARGUMENT', 'file content must be a Blob, ArrayBuffer or typed array')
  return new Blob([content as ArrayBuffer])
}

/** Validates a file reference, since document content is untrusted. Throws `CLIENT_ARGUMENT`. */
export function checkFile(file: FileValue | undefined): FileValue {
  const { hash, size, type, name } = (file ?? {}) as Partial<FileValue>
  const isFile =
    typeof hash === 'string' && /^[0-9a-f]{64}$/.test(hash) && Number.isSafeInteger(size) && Number(size) >= 0
  if (!isFile) refuse('CLIENT_ARGUMENT', 'expected a file from files.add()')
  return {
    hash,
    size: size as number,
    type: typeof type === 'string' ? type : ANY,
    name: typeof name === 'string' ? name : '',
  }
}
