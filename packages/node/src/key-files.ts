/** Reads and writes key, secret and allow-list files. Secrets that other users can access are refused. */
import { type BigIntStats, readFileSync, statSync, writeFileSync } from 'node:fs'
import { CoreError } from '@joinery/core'
import { decodeText } from '@joinery/core/internal'
import {
  type AllowList,
  identityPem,
  type NodeIdentity,
  parseAllowList,
  readIdentity,
  TransportError,
} from '@joinery/transport/nodes'
import { NodeError } from './errors.ts'
import { keyFileBytesMax } from './limits.ts'

/** Mask of all permission bits for group and others. */
const OTHERS = 0o077n
const OWNER_ONLY = 0o600
const SECRET_BYTES = 32

/** Writes a new key file. Never overwrites an existing file. Throws `NODE_KEY_FILE`. */
export function writeIdentity(path: string, identity: NodeIdentity): void {
  writeNew(path, identityPem(identity))
}

/** Writes a new secret file. Never overwrites an existing file. Throws `NODE_KEY_FILE`. */
export function writeSecret(path: string, randomBytes: (count: number) => Uint8Array): void {
  writeNew(path, `${Buffer.from(randomBytes(SECRET_BYTES)).toString('base64url')}\n`)
}

/** Reads a key file. Throws `NODE_KEY_FILE` if it is unreadable, invalid or accessible to other users. */
export function readIdentityFile(path: string): NodeIdentity {
  const bytes = readSecretBytes(path)
  return speaking(path, () => readIdentity(decodeText(bytes).replaceAll(/\r\n?/g, '\n')))
}

/** Reads a secret file and returns its content without surrounding whitespace. Throws `NODE_KEY_FILE`. */
export function readSecretFile(path: string): Uint8Array {
  const bytes = readSecretBytes(path)
  return Buffer.from(speaking(path, () => decodeText(bytes)).trim(), 'utf8')
}

/**
 * Returns a getter for an allow list that is reloaded whenever its file changes. If a reload fails, the previous list
 * stays in effect and `onWarning` is called. Throws `NODE_KEY_FILE` if the first read fails.
 */
export function allowListFile(path: string, onWarning: (error: NodeError) => void): () => AllowList {
  let seen = stamp(path)
  let list = speaking(path, () => parseAllowList(decodeText(readBytes(path))))
  return () => {
    try {
      const now = stamp(path)
      if (now === seen) return list
      seen = now
      list = speaking(path, () => parseAllowList(decodeText(readBytes(path))))
    } catch (error) {
      if (!(error instanceof NodeError)) throw error
      onWarning(error)
    }
    return list
  }
}

/** Returns a string that changes whenever the file does, or an empty string if `stat` fails. */
function stamp(path: string): string {
  try {
    const { ino, size, mtimeNs } = stats(path)
    return `${ino} ${size} ${mtimeNs}`
  } catch {
    // The subsequent read will hit the same error and report it.
    return ''
  }
}

function stats(path: string): BigIntStats {
  return speaking(path, () => statSync(path, { bigint: true }))
}

function readSecretBytes(path: string): Buffer {
  if (process.platform !== 'win32' && (stats(path).mode & OTHERS) !== 0n) {
    throw new NodeError('NODE_KEY_FILE', `${path} can be read by other users: run "chmod 600 ${path}"`)
  }
  return readBytes(path)
}

function readBytes(path: string): Buffer {
  if (stats(path).size > BigInt(keyFileBytesMax)) {
    throw new NodeError('NODE_KEY_FILE', `the key file ${path} must not be more than ${keyFileBytesMax} bytes`)
  }
  return speaking(path, () => readFileSync(path))
}

function writeNew(path: string, text: string): void {
  speaking(path, () => writeFileSync(path, text, { flag: 'wx', mode: OWNER_ONLY, flush: true }))
}

/** Calls `run` and rethrows file and parse errors as `NODE_KEY_FILE`, prefixed with the path. */
function speaking<T>(path: string, run: () => T): T {
  try {
    return run()
  } catch (cause) {
    const isSentence = cause instanceof TransportError || cause instanceof CoreError
    const isOurs = isSentence || typeof (cause as NodeJS.ErrnoException).code === 'string'
    if (!isOurs || cause instanceof NodeError) throw cause
    const why = isSentence ? cause.message : (cause as NodeJS.ErrnoException).code
    throw new NodeError('NODE_KEY_FILE', `${path}: ${why}`, { cause })
  }
}
