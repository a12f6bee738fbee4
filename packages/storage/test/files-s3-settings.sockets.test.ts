/** Where requests to a bucket go, and which keys sign them. */
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { formatFilesUrl, openFileStore, parseFilesUrl } from '../src/files.ts'

afterEach(() => {
  vi.unstubAllEnvs()
  vi.unstubAllGlobals()
  vi.useRealTimers()
})

const key = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' }

describe('the address of an object', () => {
  /** Reads an object without a network, and returns the URL that was asked for. */
  async function addressOf(query: string, variables: Record<string, string>): Promise<string> {
    vi.stubGlobal('fetch', async ({ url }: Request) => new Response(url))
    const files = await openFileStore(parseFilesUrl(`s3://files/app${query}`), { ...key, ...variables })
    return String(await files.read('a'))
  }
  const both = { AWS_ENDPOINT_URL: 'https://all.example', AWS_ENDPOINT_URL_S3: 'https://s3.example/v1/' }

  test.each([
    ['', { AWS_REGION: 'eu-west-1' }, 'https://s3.eu-west-1.amazonaws.com/files/app/a'],
    ['', { ...both, AWS_ENDPOINT_URL_S3: '' }, 'https://all.example/files/app/a'],
    ['', both, 'https://s3.example/v1/files/app/a'],
    ['', { ...both, AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'true' }, 'https://s3.us-east-1.amazonaws.com/files/app/a'],
    ['?endpoint=https://own.example', both, 'https://own.example/files/app/a'],
    ['?endpoint=https://own.example:8443&addressing=virtual', {}, 'https://files.own.example:8443/app/a'],
    ['?addressing=virtual', {}, 'https://files.s3.us-east-1.amazonaws.com/app/a'],
  ])('with %j and %j is %s', async (query, variables, expected) => {
    expect(await addressOf(query, variables)).toBe(expected)
  })

  test.each([
    ['', { AWS_ENDPOINT_URL_S3: 's3.example' }, 'expected AWS_ENDPOINT_URL_S3 to be an endpoint'],
    ['?addressing=host', {}, 'expected addressing=path or addressing=virtual'],
    ['?endpoint=http://127.0.0.1:9000&addressing=virtual', {}, 'not an IP address'],
  ])('with %j and %j is refused', async (query, variables, message) => {
    await expect(addressOf(query, variables)).rejects.toThrow(message)
  })

  test('is the same after the URL was recorded, as for backups', () => {
    const url = parseFilesUrl('s3://files/app?endpoint=https://own.example&region=r&addressing=virtual')
    expect(parseFilesUrl(formatFilesUrl(url))).toEqual(url)
  })
})

describe('without keys in the environment', () => {
  const HOUR_MS = 3_600_000

  async function listen(answer: RequestListener): Promise<string> {
    const server = createServer(answer).listen(0, '127.0.0.1')
    await once(server, 'listening')
    onTestFinished(() => void server.close().closeAllConnections())
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  }

  /** A bucket whose objects contain the id and token of the key that asked for them. */
  async function open(variables: Record<string, string> = {}) {
    expect(process.env.AWS_EC2_METADATA_DISABLED).toBe('true')
    const endpoint = await listen(({ headers }, response) => {
      response.end(`${/Credential=([^/]+)/.exec(headers.authorization ?? '')?.[1]} ${headers['x-amz-security-token']}`)
    })
    return await openFileStore(parseFilesUrl(`s3://files?endpoint=${endpoint}`), variables)
  }

  /** Stands in for the service that gives a container the keys of its role, each for an hour. */
  async function giveRole(): Promise<void> {
    let issued = 0
    const url = await listen((_, response) => {
      issued += 1
      const keys = { AccessKeyId: `role${issued}`, SecretAccessKey: 'secret', Token: `token${issued}` }
      response.end(JSON.stringify({ ...keys, Expiration: new Date(Date.now() + HOUR_MS).toISOString() }))
    })
    vi.stubEnv('AWS_CONTAINER_CREDENTIALS_FULL_URI', url)
  }

  test("requests are signed with the keys of the container's role, which are renewed when they expire", async () => {
    vi.useFakeTimers({ toFake: ['Date'] })
    await giveRole()
    const files = await open()
    expect([await files.read('a'), await files.read('a')].map(String)).toEqual(['role1 token1', 'role1 token1'])
    vi.setSystemTime(Date.now() + 2 * HOUR_MS)
    await expect.poll(async () => String(await files.read('a'))).toBe('role2 token2')
  })

  test('half a key does not lead to the role', async () => {
    await giveRole()
    await expect(open({ AWS_ACCESS_KEY_ID: 'id' })).rejects.toThrow('set both')
  })

  test('and without a role, the file store does not open', async () => {
    await expect(open()).rejects.toThrow('requires AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role')
  })
})
