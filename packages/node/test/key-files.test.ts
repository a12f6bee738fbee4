import { randomBytes } from 'node:crypto'
import { chmodSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generateIdentity, identityPem } from '@joinery/transport/nodes'
import { expect, test } from 'vitest'
import {
  allowListFile,
  clusterKeys,
  readIdentityFile,
  readSecretFile,
  writeIdentity,
  writeSecret,
} from '../src/index.ts'
import { keyFileBytesMax } from '../src/limits.ts'
import { temporaryDirectory } from './nodes.ts'

function refused(attempt: () => unknown): string {
  try {
    attempt()
    return 'taken'
  } catch (error) {
    expect(error).toMatchObject({ code: 'NODE_KEY_FILE' })
    return (error as Error).message
  }
}

test('keys and secrets are readable by their owner only, and never overwritten', () => {
  const directory = temporaryDirectory()
  const [key, secret] = [join(directory, 'key'), join(directory, 'secret')]
  const identity = generateIdentity()
  writeIdentity(key, identity)
  writeSecret(secret, randomBytes)
  expect([statSync(key).mode & 0o777, statSync(secret).mode & 0o777]).toEqual([0o600, 0o600])
  expect(readIdentityFile(key).publicKey).toBe(identity.publicKey)
  expect(readSecretFile(secret)).toHaveLength(43)
  expect(refused(() => writeIdentity(key, generateIdentity()))).toMatch(/EEXIST/)
  expect(refused(() => writeSecret(secret, randomBytes))).toMatch(/EEXIST/)
  for (const mode of [0o640, 0o604, 0o620]) {
    chmodSync(key, mode)
    expect(refused(() => readIdentityFile(key))).toMatch(/chmod 600/)
  }
  expect(refused(() => readIdentityFile(join(directory, 'none')))).toMatch(/ENOENT/)
  expect(refused(() => readIdentityFile(secret))).toMatch(/no private key/)
})

test('a list of nodes is reloaded while it is used, and an unreadable one is ignored', () => {
  const path = join(temporaryDirectory(), 'nodes')
  const [one, two] = [generateIdentity().publicKey, generateIdentity().publicKey]
  const warnings: string[] = []
  let seconds = 1_000_000_000
  const put = (text: string): void => {
    writeFileSync(path, text)
    seconds += 1
    utimesSync(path, seconds, seconds)
  }
  expect(refused(() => allowListFile(path, () => {}))).toMatch(/ENOENT/)
  put(`a ${one}\n`)
  const allow = allowListFile(path, ({ message }) => void warnings.push(message))
  expect([...allow()]).toEqual([[one, 'a']])
  put(`a ${one}\nb ${two}\n`)
  expect([...allow()].map(([, name]) => name)).toEqual(['a', 'b'])
  put(`a ${one}\nb\n`)
  expect([...allow()].map(([, name]) => name)).toEqual(['a', 'b'])
  expect(warnings).toEqual([expect.stringMatching(/line 2/)])
  put(`b ${two}\n`)
  expect([...allow()].map(([, name]) => name)).toEqual(['b'])
  put(`b ${two}\n`.padEnd(keyFileBytesMax, '\n'))
  expect(allow().size).toBe(1)
  put(`${'\n'.repeat(keyFileBytesMax)}\n`)
  expect(allow().size, 'one byte too long').toBe(1)
  expect(warnings.at(-1)).toMatch(/more than/)
  warnings.length = 0
  rmSync(path)
  expect([allow().size, allow().size]).toEqual([1, 1])
  expect(warnings, 'told once').toEqual([expect.stringMatching(/ENOENT/)])
})

const encodings: readonly (readonly [string, (text: string) => Uint8Array])[] = [
  ['with a byte order mark', (text) => Buffer.from(`\ufeff${text}`)],
  ['with CRLF', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['with CR', (text) => Buffer.from(text.replaceAll('\n', '\r'))],
]

test.each(encodings)('a list, a secret and a key saved %s are the same', (_, save) => {
  const directory = temporaryDirectory()
  const put = (name: string, text: string): string => {
    writeFileSync(join(directory, name), save(text), { mode: 0o600 })
    return join(directory, name)
  }
  const identity = generateIdentity()
  const list = allowListFile(put('nodes', `# Büro\nMüller ${identity.publicKey}\n\n`), () => {})
  expect([...list()]).toEqual([[identity.publicKey, 'Müller']])
  expect(Buffer.from(readSecretFile(put('secret', 'a secret of Müller\n'))).toString()).toBe('a secret of Müller')
  expect(readIdentityFile(put('key', identityPem(identity))).publicKey).toBe(identity.publicKey)
})

test.each(['latin1', 'utf16le'] as const)('a file in %s is refused by name', (encoding) => {
  const path = join(temporaryDirectory(), 'nodes')
  writeFileSync(path, `\ufeffMüller ${generateIdentity().publicKey}\n`, { encoding, mode: 0o600 })
  for (const read of [readSecretFile, readIdentityFile, () => allowListFile(path, () => {})]) {
    expect(refused(() => read(path))).toContain(`${path}: the file is not UTF-8: save it as UTF-8`)
  }
})

test('nodes derive the same keys only from the same name and secret', () => {
  const secret = randomBytes(32)
  const keys = clusterKeys('ours', secret)
  expect(keys.digestKey).toHaveLength(16)
  expect(clusterKeys('ours', secret)).toEqual(keys)
  for (const other of [clusterKeys('ours'), clusterKeys('theirs', secret), clusterKeys('ours', randomBytes(32))]) {
    expect(other.cluster).not.toBe(keys.cluster)
    expect(Buffer.from(other.digestKey).equals(keys.digestKey)).toBe(false)
  }
  expect(keys.cluster).not.toContain(Buffer.from(keys.digestKey).toString('hex').slice(0, 8))
})
