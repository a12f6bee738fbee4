/** What the bucket adapter makes of the failures and pages that S3 documents. */
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { FileStore } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { openFileStore, parseFilesUrl } from '../src/files.ts'

type Reply = (response: ServerResponse) => void

const ok =
  (body: string): Reply =>
  (response) =>
    response.end(body)
const failure =
  (status: number, code: string, headers = {}): Reply =>
  (response) =>
    response.writeHead(status, headers).end(`<Error><Code>${code}</Code><Message>It&apos;s so</Message></Error>`)
const reset: Reply = (response) => response.socket?.resetAndDestroy()
const cutOff: Reply = (response) =>
  response.writeHead(200, { 'Content-Length': 9 }).write('on', () => response.destroy())

function page(keys: readonly string[], more: string): Reply {
  const objects = keys.map(
    (key) =>
      `<Contents><Key>app/${key}</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>`,
  )
  return ok(`<ListBucketResult>${more}${objects.join('')}</ListBucketResult>\n`)
}

/** A bucket behind an endpoint with a path. It sends these replies in turn, and then repeats the last. */
async function bucket(...replies: Reply[]) {
  const requests: URL[] = []
  const server = createServer((request, response) => {
    requests.push(new URL(request.url!, 'http://localhost'))
    request.resume().on('end', () => (replies[requests.length - 1] ?? replies.at(-1)!)(response))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}/storage/v1/s3`
  const key = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' }
  return { requests, files: await openFileStore(parseFilesUrl(`s3://files/app?endpoint=${endpoint}`), key) }
}

async function namesIn(files: FileStore): Promise<string[]> {
  const names: string[] = []
  for await (const { name } of files.list('')) names.push(name)
  return names
}

test.each([
  ['a reset connection', reset],
  ['a body that breaks off', cutOff],
  ['SlowDown', failure(503, 'SlowDown')],
  ['RequestTimeout', failure(400, 'RequestTimeout')],
])('a request is repeated after %s', async (_, reply) => {
  const { files, requests } = await bucket(reply, ok('one'))
  expect(String(await files.read('a'))).toBe('one')
  expect(requests.map(({ pathname }) => pathname)).toEqual(Array(2).fill('/storage/v1/s3/files/app/a'))
})

test('a failure that lasts is reported after five attempts', async () => {
  const { files, requests } = await bucket(failure(500, 'InternalError'))
  await expect(files.write('a', Buffer.from('one'))).rejects.toThrow('returned 500 InternalError: "It\'s so"')
  expect(requests).toHaveLength(5)
})

test.each([
  ['403 InvalidAccessKeyId', failure(403, 'InvalidAccessKeyId')],
  ['404 NoSuchBucket', failure(404, 'NoSuchBucket')],
  ['404 without an S3 error code', (response) => response.writeHead(404).end('<html>Not found</html>')],
  ['its region is eu-west-1', failure(301, 'PermanentRedirect', { 'x-amz-bucket-region': 'eu-west-1' })],
  ['503 SlowDown', failure(503, 'SlowDown', { 'Retry-After': '3600' })],
] as [string, Reply][])('"%s" is reported at once, by every operation', async (message, reply) => {
  const { files, requests } = await bucket(reply)
  const operations = [() => files.read('a'), () => files.remove(['a']), () => namesIn(files)]
  for (const operation of operations) await expect(operation()).rejects.toThrow(message)
  expect(requests).toHaveLength(operations.length)
})

test.each([
  ['is silent', () => {}],
  ['asks for a pause', failure(503, 'SlowDown', { 'Retry-After': '50' })],
] as [string, Reply][])('closing ends a request to a bucket that %s', async (_, reply) => {
  const { files, requests } = await bucket(reply)
  const failed = expect(files.read('a')).rejects.toThrow('was closed')
  await expect.poll(() => requests).toHaveLength(1)
  await files.close()
  await failed
  await expect(files.read('a')).rejects.toMatchObject({ code: 'STORE_IO' })
  expect(requests).toHaveLength(1)
})

test('only NoSuchKey means that an object is absent', async () => {
  const { files } = await bucket(failure(404, 'NoSuchKey'))
  expect(await files.read('a')).toBeUndefined()
  await expect(namesIn(files)).rejects.toMatchObject({ code: 'STORE_IO' })
})

const TRUNCATED = '<IsTruncated>true</IsTruncated>'
const token = (text: string): string => `<NextContinuationToken>${text}</NextContinuationToken>`

test('a list follows its tokens, also past an empty page', async () => {
  const last = page(['b&amp;&#x41;'], `<IsTruncated>false</IsTruncated>${token('')}`)
  const { files, requests } = await bucket(
    page(['a'], TRUNCATED + token('1+/=')),
    page([], TRUNCATED + token('2')),
    last,
  )
  expect(await namesIn(files)).toEqual(['a', 'b&A'])
  expect(requests.map(({ searchParams }) => searchParams.get('continuation-token'))).toEqual([null, '1+/=', '2'])
})

test.each([
  ['a web page', ok('<html>Welcome</html>')],
  ['a truncated page without a token', page(['a'], TRUNCATED)],
  ['a token that leads nowhere', page(['a'], TRUNCATED + token('1'))],
])('%s is not taken for a whole list', async (_, reply) => {
  await expect(namesIn((await bucket(reply)).files)).rejects.toThrow('did not return a valid page')
})
