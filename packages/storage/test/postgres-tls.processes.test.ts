/** `sslmode` and its neighbours mean what they mean wherever PostgreSQL is used. */
import { chmodSync, chownSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { selfSigned, startPostgres } from '@joinery/test-servers'
import * as driver from 'pg'
import { afterAll, describe, expect, test } from 'vitest'
import { temporaryDirectory } from '../../../scripts/vitest/temporary-directory.ts'
import { addressOf } from '../src/postgres/address.ts'
import { defaultPostgresLimits } from '../src/postgres/limits.ts'
import { encryptionsFor, withoutTls } from '../src/postgres/tls.ts'
import { postgresStore } from '../src/postgres.ts'
import { sql } from './postgres-helpers.ts'

const files = temporaryDirectory()
chmodSync(files, 0o755)

/** A file that the server may read, and nobody else. */
function file(name: string, content: string): string {
  const path = join(files, name)
  writeFileSync(path, content, { mode: 0o600 })
  if (process.getuid?.() === 0) chownSync(path, 65_534, 65_534)
  return path
}

const certificate = selfSigned()
const misnamed = selfSigned('elsewhere')
const encrypting = (name: string, { cert, key }: ReturnType<typeof selfSigned>) => ({
  ssl: 'on',
  ssl_cert_file: file(`${name}.crt`, cert),
  ssl_key_file: file(`${name}.key`, key),
})

const plain = await startPostgres()
const encrypted = await startPostgres({ settings: encrypting('server', certificate) })
const other = await startPostgres({ settings: encrypting('other', misnamed) })
const hba_file = file('hba', 'hostssl all all 127.0.0.1/32 trust\n')
const strict = await startPostgres({ settings: { ...encrypting('strict', certificate), hba_file } })
const servers = { plain, encrypted, other, strict }
afterAll(() => Promise.all(Object.values(servers).map((server) => server.remove())))

const root = join(files, 'server.crt')
const wrongRoot = join(files, 'other.crt')

/** Whether all connections of a store are encrypted, or why there is none. */
async function opened(server: keyof typeof servers, query: string): Promise<boolean | string> {
  const { url } = servers[server]
  try {
    const store = await postgresStore({ url: `${url}${query}` })
    await store.setValue('name', 'value')
    expect(await store.value('name')).toBe('value')
    const text =
      "SELECT bool_and(ssl) AS all, bool_or(ssl) AS any FROM pg_stat_ssl JOIN pg_stat_activity USING (pid) WHERE application_name = 'joinery'"
    const [found] = await sql<{ all: boolean; any: boolean }>(`${url}?ssl=no-verify`, text).catch(() =>
      sql<{ all: boolean; any: boolean }>(url, text),
    )
    await store.close()
    expect(found?.all).toBe(found?.any)
    return found?.all ?? 'no connection'
  } catch (error) {
    return (error as { code: string }).code
  }
}

test.each([
  ['plain', '', false],
  ['plain', '?sslmode=disable', false],
  ['plain', '?sslmode=allow', false],
  ['plain', '?sslmode=prefer', false],
  ['plain', '?sslmode=require', 'STORE_IO'],
  ['plain', `?sslmode=verify-full&sslrootcert=${root}`, 'STORE_IO'],
  ['encrypted', '', true],
  ['encrypted', '?sslmode=disable', false],
  ['encrypted', '?sslmode=allow', false],
  ['encrypted', '?sslmode=prefer', true],
  ['encrypted', '?sslmode=require', true],
  ['encrypted', `?sslmode=require&sslrootcert=${wrongRoot}`, 'STORE_IO'],
  ['encrypted', `?sslmode=verify-ca&sslrootcert=${root}`, true],
  ['encrypted', `?sslmode=verify-full&sslrootcert=${root}`, true],
  ['encrypted', `?sslmode=verify-full&sslrootcert=${wrongRoot}`, 'STORE_IO'],
  ['encrypted', '?sslmode=verify-full', 'STORE_IO'],
  ['other', `?sslmode=verify-ca&sslrootcert=${wrongRoot}`, true],
  ['other', `?sslmode=verify-full&sslrootcert=${wrongRoot}`, 'STORE_IO'],
  ['strict', '?sslmode=allow', true],
  ['strict', '', true],
  ['strict', '?sslmode=disable', 'STORE_IO'],
  ['plain', '?sslmode=always', 'STORE_ARGUMENT'],
  ['encrypted', '?sslmode=verify-full&sslrootcert=/nowhere', 'STORE_ARGUMENT'],
  ['encrypted', '?sslmode=require&sslrootcert=system', 'STORE_ARGUMENT'],
] as const)('a %s database at %s: %s', async (server, query, expected) => {
  expect(await opened(server, query)).toBe(expected)
})

describe('what the address leaves out', () => {
  const url = 'postgres://h/d'
  const home = join(files, 'home')
  mkdirSync(join(home, '.postgresql'), { recursive: true })
  writeFileSync(join(home, '.postgresql/root.crt'), 'of home')
  const unverified = { rejectUnauthorized: false }
  const encryptions = (query: string, variables: Record<string, string>, from = files) =>
    encryptionsFor({ url: url + query, host: 'h' }, variables, from)

  test.each([
    ['postgres://db.example/d', [[{}]]],
    ['postgres://192.0.2.1/d', [[{}]]],
    ['postgres://127.0.0.1.example/d', [[{}]]],
    ['postgres://localhost/d?host=db.example', [[{}]]],
    ['postgres://localhost/d', [[unverified, false]]],
    ['postgres://127.8.0.1/d', [[unverified, false]]],
    ['postgres://[::1]/d', [[unverified, false]]],
    ['postgres:///d?host=/run/postgresql', [[false]]],
    ['postgres://localhost,db.example/d', [[unverified, false], [{}]]],
  ])('is verify-full unless the host is local: %s', (given, expected) => {
    const { servers } = addressOf(given, { driver, schema: 's', limits: defaultPostgresLimits, isReadOnly: false }, {})
    expect(servers.map((server) => server.encryptions)).toEqual(expected)
  })

  test.each([
    [{}, [{}]],
    [{ PGSSLROOTCERT: root }, [{ ca: certificate.cert }]],
    [{ PGSSLMODE: 'prefer' }, [unverified, false]],
    [{ PGSSLMODE: 'disable' }, [false]],
    [{ PGSSLMODE: 'require' }, [unverified]],
    [{ PGSSLMODE: 'allow' }, [false, unverified]],
    [{ PGSSLMODE: 'verify-full', PGSSLROOTCERT: 'system' }, [{}]],
    [{ PGSSLROOTCERT: 'system' }, [{}]],
    [{ PGSSLMODE: 'verify-full', PGSSLROOTCERT: root }, [{ ca: certificate.cert }]],
  ])('comes from the variables of libpq: %j', (variables, expected) => {
    expect(encryptions('', variables)).toEqual(expected)
  })

  test('and from the files of the user; the address goes first', () => {
    expect(encryptions('', { PGSSLMODE: 'verify-full' }, home)).toEqual([{ ca: 'of home' }])
    const query = '?application_name=mine&sslmode=disable'
    expect(encryptions(query, { PGSSLMODE: 'require' }, home)).toEqual([false])
    expect(withoutTls(url + query)).toBe(`${url}?application_name=mine`)
  })

  test('no-verify still presents the client certificate', () => {
    expect(encryptions('?sslmode=no-verify', { PGSSLCERT: root, PGSSLKEY: root })).toEqual([
      { ...unverified, cert: certificate.cert, key: certificate.cert },
    ])
  })

  test('words of the driver keep their meaning', () => {
    expect(encryptions('?ssl=true', {})).toEqual([{}])
    expect(encryptions('?ssl=0', {})).toEqual([false])
    expect(encryptions('?sslmode=no-verify', {})).toEqual([unverified])
  })
})

test.each(['plain', 'encrypted'] as const)('a %s database that fails verify-full gets advice on TLS', async (name) => {
  const opening = postgresStore({ url: `${servers[name].url}?sslmode=verify-full` })
  await expect(opening).rejects.toMatchObject({ advice: expect.stringContaining('sslrootcert=FILE') })
})
