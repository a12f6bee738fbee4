/** Keeps the device key for encrypted documents in a file, for Node.js. */
import { randomBytes, randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { link, mkdir, open, readFile, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { refuse } from '@joinery/http-client/common'

const KEY_BYTES = 32

/**
 * Returns a `deviceKey` for `openEncryption`. Creates the file on first use, readable only by its owner. Whoever has
 * it can decrypt the device's storage. Rejects with `CLIENT_STORAGE_DAMAGED` if the file has other content.
 */
export async function deviceKeyFile(path: string): Promise<Uint8Array> {
  if (!existsSync(path)) await create(path)
  const hex = (await readFile(path, 'utf8')).trim()
  if (!/^[\da-f]{64}$/i.test(hex)) refuse('CLIENT_STORAGE_DAMAGED', `${path} is not a device key of 64 hex digits`)
  return Uint8Array.from(Buffer.from(hex, 'hex'))
}

/** Links a complete file into place, which never replaces the key of a process that was faster. */
async function create(path: string): Promise<void> {
  const temporary = `${path}.${randomUUID()}`
  await mkdir(dirname(path), { recursive: true })
  try {
    await writeFile(temporary, `${randomBytes(KEY_BYTES).toString('hex')}\n`, { mode: 0o600, flush: true })
    await link(temporary, path)
    await flushDirectory(dirname(path))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  } finally {
    await rm(temporary, { force: true })
  }
}

/** Makes a new file survive a power failure. Windows cannot flush a directory. */
async function flushDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return
  const directory = await open(path)
  await directory.sync().finally(() => directory.close())
}
