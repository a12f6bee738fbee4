/** Detects image types from magic bytes, so that the uploader cannot choose how browsers interpret a file. */

/** The signatures of image formats that cannot contain scripts. `.` matches any byte. */
const images: Readonly<Record<string, RegExp>> = {
  'image/png': /^\x89PNG\r\n/,
  'image/jpeg': /^\xff\xd8\xff/,
  'image/gif': /^GIF8[79]a/,
  'image/webp': /^RIFF.{4}WEBP/s,
  'image/avif': /^.{4}ftypavi[fs]/s,
}

/** Returns the MIME type of a safe image, or undefined for anything that might contain scripts. */
export function imageTypeOf(bytes: Uint8Array): string | undefined {
  const beginning = Buffer.from(bytes.subarray(0, 16)).toString('latin1')
  return Object.entries(images).find(([, pattern]) => pattern.test(beginning))?.[0]
}
