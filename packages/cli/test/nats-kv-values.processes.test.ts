/** How `joinery nats-kv` handles values, and secrets in files. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openBucket, withConnection } from '@joinery/nats-kv'
import { joineryCommand, type NatsSites, startNatsSites } from '@joinery/test-servers'
import { Kvm } from '@nats-io/kv'
import { type Authenticator, nkeys, tokenAuthenticator } from '@nats-io/transport-node'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { connectionOptions } from '../src/commands/nats-kv/connection.ts'
import { fromFile } from '../src/commands/nats-kv/secret-file.ts'
import type { Environment } from '../src/process/environment.ts'
import { command, joineryHere, temporaryDirectory } from './joinery.ts'

let servers: NatsSites
let url: string

beforeAll(async () => {
  servers = await startNatsSites({ leaves: ['a'], settings: { a: 'max_payload: 65536' } })
  url = servers.leaves[0]?.url as string
  await withConnection({ servers: url }, async (site) => {
    await new Kvm(site).create('config')
    await new Kvm(site).create('small', { maxValueSize: 10 })
  })
})

afterAll(() => servers?.remove())

const kv = (...args: string[]) => joineryHere(['nats-kv', ...args, '--nats-url', url])

describe('a value', () => {
  it('is printed exactly as it was written', async () => {
    const file = join(temporaryDirectory(), 'value')
    writeFileSync(
      file,
      Uint8Array.from({ length: 1_000 }, (_, i) => i),
    )
    const joinery = `node ${joineryCommand()} nats-kv`
    const script = `${joinery} put key - --nats-url ${url} <${file} && ${joinery} get key --nats-url ${url} | cmp - ${file}`
    expect(await command('bash', ['-c', script])).toEqual({ code: 0, stdout: '', stderr: '' })
  })

  it('gets a final line feed if it is text, unless --raw is given', async () => {
    const printed = async (value: string, ...args: string[]) => {
      await kv('put', 'text', value)
      return (await kv('get', 'text', ...args)).stdout
    }
    expect(await printed('Ä')).toBe('Ä\n')
    expect(await printed('Ä', '--raw')).toBe('Ä')
    expect(await printed('Ä\n')).toBe('Ä\n')
  })

  it.each([
    ['text', '\uFEFFÄ\n', { value: '\uFEFFÄ\n' }],
    ['bytes', Buffer.of(255, 0, 10), { value: '/wAK', encoding: 'base64' }],
  ])('that is %s is that in JSON, too', async (_, value, shown) => {
    await withConnection({ servers: url }, async (site) => (await openBucket(site, 'config')).put('json', value))
    const { stdout } = await kv('get', 'json', '--json')
    expect(JSON.parse(stdout)).toMatchObject(shown)
    const file = join(temporaryDirectory(), 'shown')
    writeFileSync(file, stdout.replace('"json"', '"again"'))
    expect(await kv('import', file)).toMatchObject({
      code: 0,
      stdout: '1 written\n',
      stderr: 'importing  100%  1/1 records\n',
    })
    expect(JSON.parse((await kv('get', 'again', '--json')).stdout)).toMatchObject(shown)
  })

  it.each([
    [
      'the server',
      'config',
      'x'.repeat(70_000),
      /"large" is 70000 bytes, but the server limit is 65536 \(NATS_KV_TOO_LARGE/,
    ],
    ['its bucket', 'small', 'x'.repeat(100), /"large" is 100 bytes, but the bucket limit is 10 \(NATS_KV_TOO_LARGE/],
  ])('that exceeds the limit of %s is rejected, with the limit', async (_, bucket, value, said) => {
    const { code, stderr } = await kv('put', 'large', value, '--bucket', bucket)
    expect(code).toBe(1)
    expect(stderr).toMatch(said)
    expect(stderr).not.toMatch(/\n\s+at /)
  })

  it('that is not valid text in an argument is rejected', async () => {
    expect(await kv('put', 'key', 'a\uFFFD')).toMatchObject({ code: 2, stderr: expect.stringContaining('not text') })
  })
})

describe('secrets in files', () => {
  it('are read again for each connection; an incomplete file keeps the old secret', async () => {
    const file = join(temporaryDirectory(), 'seed')
    const [one, two] = [nkeys.createUser(), nkeys.createUser()]
    const write = (seed: Uint8Array): void => writeFileSync(file, `${new TextDecoder().decode(seed)}\r\n`)
    write(one.getSeed())
    const { authenticator } = await connectionOptions({ natsUrl: url, nkey: file }, { variables: {} } as Environment)
    const [answer] = authenticator as [Authenticator]
    expect(answer('nonce')).toMatchObject({ nkey: one.getPublicKey() })
    writeFileSync(file, '')
    expect(answer('nonce')).toMatchObject({ nkey: one.getPublicKey() })
    write(two.getSeed())
    expect(answer('nonce')).toMatchObject({ nkey: two.getPublicKey() })
  })

  it('may be a password or a token', async () => {
    const file = join(temporaryDirectory(), 'secret')
    writeFileSync(file, 'old\n')
    const flags = { natsUrl: url, user: 'joe', passwordFile: file, tokenFile: file }
    const { authenticator } = await connectionOptions(flags, { variables: {} } as Environment)
    writeFileSync(file, 'new\n')
    const answers = (authenticator as Authenticator[]).map((answer) => answer())
    expect(answers).toEqual([{ user: 'joe', pass: 'new' }, { auth_token: 'new' }])
  })

  it('that are invalid are rejected without showing them', () => {
    const file = join(temporaryDirectory(), 'seed')
    writeFileSync(file, 'hidden')
    const read = () =>
      fromFile('--nkey', file, (text) => {
        throw new Error(`bad ${text}`)
      })
    expect(read).toThrow(`--nkey: ${file} does not contain a valid secret`)
  })

  it('can have a byte order mark and CRLF', () => {
    const file = join(temporaryDirectory(), 'password')
    writeFileSync(file, Buffer.from('\uFEFFgeheim\r\n'))
    expect(fromFile('--password-file', file, tokenAuthenticator)('')).toEqual({ auth_token: 'geheim' })
  })
})
