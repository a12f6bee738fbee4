// Integration test: starts servers for many scenarios.
/** Files over HTTP: sent whole or in parts, read whole or in parts, and only by those who may. */
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { request } from 'node:http'
import { describe, expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { type PeopleServer, startPeople } from '../live/people.ts'
import { namesIn } from './file-server.ts'

const PNG = Buffer.from('89504e470d0a1a0a0000000d49484452', 'hex')

const hashOf = (content: Uint8Array): string => createHash('sha256').update(content).digest('hex')

interface Request {
  readonly who?: string
  readonly document?: string
  readonly headers?: Record<string, string>
  readonly query?: string
}

function at(server: PeopleServer) {
  const send = (
    method: string,
    hash: string,
    { who = 'backend', document = 'plan', headers = {}, query = '' }: Request = {},
    body?: Uint8Array,
  ): Promise<Response> =>
    fetch(`${server.url}/v1/docs/${document}/files/${hash}${query}`, {
      method,
      headers: {
        'X-Tenant-ID': who.includes(':') ? who.split(':')[0]! : 'acme',
        'X-Node-ID': 'phone',
        'X-API-Key': who,
        ...headers,
      },
      ...(body && { body }),
    })
  return {
    put: (content: Uint8Array, request?: Request) => send('PUT', hashOf(content), request, content),
    part: (content: Uint8Array, [from, to]: readonly [number, number], request?: Request) =>
      send(
        'PUT',
        hashOf(content),
        { ...request, headers: { 'Content-Range': `bytes ${from}-${to - 1}/${content.length}` } },
        content.subarray(from, to),
      ),
    ask: (content: Uint8Array, request?: Request) =>
      send('PUT', hashOf(content), { ...request, headers: { 'Content-Range': `bytes */${content.length}` } }),
    get: (content: Uint8Array, request?: Request) => send('GET', hashOf(content), request),
    send,
  }
}

async function start(options?: Parameters<typeof startPeople>[0]) {
  const server = await startPeople({ files: 'memory:', ...options })
  await server.call('backend', 'PUT', 'docs/plan', { type: 'doc', value: {} })
  return { server, ...at(server) }
}

test('a file comes back as it was sent', async () => {
  const { put, get } = await start()
  const content = randomBytes(3_000_000)
  expect(await (await put(content)).json()).toMatchObject({ received: 3_000_000, complete: true })
  const answer = await get(content)
  expect(answer.status).toBe(200)
  expect(answer.headers.get('content-length')).toBe('3000000')
  expect(Buffer.from(await answer.arrayBuffer()).equals(content)).toBe(true)
})

test('an upload goes on where it stopped, and is visible when it is complete', async () => {
  const { part, ask, get } = await start()
  const content = randomBytes(2_500_000)
  expect(await (await ask(content)).json()).toMatchObject({ received: 0, complete: false })
  await part(content, [0, 1_200_000])
  expect(await (await ask(content)).json()).toMatchObject({ received: 1_200_000, complete: false })
  expect((await get(content)).status).toBe(404)
  const tooFar = await part(content, [2_000_000, 2_500_000])
  expect(tooFar.status).toBe(409)
  expect(await tooFar.json()).toMatchObject({ code: 'UPLOAD_ELSEWHERE', received: 1_200_000 })
  // What has arrived before is passed over.
  expect(await (await part(content, [1_000_000, 2_500_000])).json()).toMatchObject({ complete: true })
  expect(Buffer.from(await (await get(content)).arrayBuffer()).equals(content)).toBe(true)
})

test('content with another hash is refused, and can be sent again', async () => {
  const { send, put, get } = await start()
  const content = randomBytes(1000)
  const refused = await send('PUT', hashOf(content), {}, randomBytes(1000))
  expect(refused.status).toBe(422)
  expect(await refused.json()).toMatchObject({ code: 'FILE_DIFFERS' })
  expect((await get(content)).status).toBe(404)
  expect((await put(content)).status).toBe(200)
})

describe('reading', () => {
  test('ranges, and entity tags', async () => {
    const { put, get } = await start()
    const content = randomBytes(2_200_000)
    await put(content)
    const ranges = {
      'bytes=0-9': [0, 10],
      'bytes=1048570-1048580': [1_048_570, 1_048_581],
      'bytes=-5': [2_199_995, 2_200_000],
      'bytes=2199999-': [2_199_999, 2_200_000],
    }
    for (const [range, [from, to]] of Object.entries(ranges)) {
      const answer = await get(content, { headers: { Range: range } })
      expect(answer.status).toBe(206)
      expect(answer.headers.get('content-range')).toBe(`bytes ${from}-${to! - 1}/2200000`)
      expect(Buffer.from(await answer.arrayBuffer()).equals(content.subarray(from, to))).toBe(true)
    }
    const beyond = await get(content, { headers: { Range: 'bytes=2200000-' } })
    expect([beyond.status, beyond.headers.get('content-range')]).toEqual([416, 'bytes */2200000'])
    const etag = (await get(content)).headers.get('etag')!
    expect((await get(content, { headers: { 'If-None-Match': etag } })).status).toBe(304)
  })

  test('images are shown, and nothing runs as a page', async () => {
    const { put, get } = await start()
    const page = Buffer.from('<script>alert(1)</script>')
    const named = { query: `?name=${encodeURIComponent('Plan "1"\u2019s.html')}` }
    for (const content of [PNG, page]) await put(content)
    const [image, download] = [await get(PNG), await get(page, named)]
    expect(image.headers.get('content-type')).toBe('image/png')
    expect(image.headers.get('content-disposition')).toBe('inline')
    expect(download.headers.get('content-type')).toBe('application/octet-stream')
    expect(download.headers.get('content-disposition')).toBe(
      "attachment; filename*=UTF-8''Plan%20%221%22%E2%80%99s.html",
    )
    for (const { headers } of [image, download]) {
      expect(headers.get('x-content-type-options')).toBe('nosniff')
      expect(headers.get('content-security-policy')).toContain('sandbox')
    }
  })
})

describe('permissions', () => {
  test('follow the document', async () => {
    const { server, put, get } = await start()
    const [byReader, byWriter] = [randomBytes(100), randomBytes(100)]
    for (const [who, role] of Object.entries({ rose: 'owner', skye: 'writer', iris: 'reader' })) {
      await server.call('backend', 'PUT', `docs/plan/access/user:${who}`, { role })
    }
    expect((await put(byReader, { who: 'iris' })).status).toBe(403)
    expect((await put(byWriter, { who: 'skye' })).status).toBe(200)
    expect((await get(byWriter, { who: 'iris' })).status).toBe(200)
    expect((await get(byWriter, { who: 'stranger' })).status).toBe(403)
  })

  test.each(['grant', 'rule', 'policy'])('an upload in progress is refused once its %s is withdrawn', async (basis) => {
    let isForbidden = false
    const files = memoryFiles()
    const { server, get } = await start({ files, fileLimits: { filePieceBytesMax: 10 }, policy: () => !isForbidden })
    const give = (role: string) =>
      basis === 'rule'
        ? server.call('backend', 'PUT', 'access/rules', { documents: 'plan', who: 'user:ben', role })
        : server.call('backend', 'PUT', 'docs/plan/access/user:ben', { role })
    await give('writer')
    const content = randomBytes(100)
    const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'ben', 'X-API-Key': 'ben', 'Content-Length': 100 }
    const upload = request(`${server.url}/v1/docs/plan/files/${hashOf(content)}`, { method: 'PUT', headers })
    const answered = once(upload, 'response')
    upload.write(content.subarray(0, 10))
    await expect.poll(async () => (await namesIn(files)).join()).toContain(hashOf(content))
    if (basis === 'policy') isForbidden = true
    else await give('reader')
    upload.end(content.subarray(10))
    expect((await answered)[0].resume().statusCode).toBe(403)
    isForbidden = false
    expect((await get(content)).status).toBe(404)
  })

  test('a commenter adds files only where a rule opens a field to commenters', async () => {
    const { server, put } = await start()
    await server.call('backend', 'PUT', 'docs/plan/access/user:cy', { role: 'commenter' })
    expect((await put(randomBytes(100), { who: 'cy' })).status).toBe(403)
    for (const [needed, status] of Object.entries({ owner: 403, commenter: 200 })) {
      const rule = { documents: 'plan', who: 'user:cy', role: 'commenter', fields: { comments: needed } }
      expect((await server.call('backend', 'PUT', 'access/rules', rule)).status).toBe(200)
      expect((await put(randomBytes(100), { who: 'cy' })).status).toBe(status)
    }
  })

  test.each([
    ['{}', 200],
    ['{"lost":1}', 409],
    ['{"lost":-1}', 400],
    ['lost', 400],
  ])('an upload that has seen %s gets the status %i', async (seen, status) => {
    const { put } = await start()
    expect((await put(randomBytes(100), { query: `?seen=${encodeURIComponent(seen)}` })).status).toBe(status)
  })

  test('other documents and tenants do not tell whether a file exists', async () => {
    const { server, put, ask, get } = await start()
    const content = randomBytes(100)
    await put(content)
    await server.call('backend', 'PUT', 'docs/other', { type: 'doc', value: {} })
    await server.call('blue:backend', 'PUT', 'docs/plan', { type: 'doc', value: {} })
    for (const request of [{ document: 'other' }, { who: 'blue:backend' }]) {
      expect((await get(content, request)).status).toBe(404)
      expect(await (await ask(content, request)).json()).toMatchObject({ received: 0, complete: false })
    }
  })
})

test('what is too large, or has no room, is refused with the limit', async () => {
  const { put, ask } = await start({ fileLimits: { fileBytesMax: 1000, filesTenantBytesMax: 1500 } })
  expect(await (await ask(randomBytes(1001))).json()).toMatchObject({ code: 'LIMIT_EXCEEDED', fileBytesMax: 1000 })
  expect((await put(randomBytes(1000))).status).toBe(200)
  expect(await (await put(randomBytes(1000))).json()).toMatchObject({ code: 'FILES_FULL', filesTenantBytesMax: 1500 })
})

test('an empty file is a file', async () => {
  const { put, get } = await start()
  expect(await (await put(Buffer.alloc(0))).json()).toMatchObject({ complete: true })
  expect((await get(Buffer.alloc(0))).status).toBe(200)
})

test('readers and writers that leave make room for others', async () => {
  const files = memoryFiles()
  const limits = { fileTransfersMax: 1, fileTransfersTenantMax: 1, fileQueueMsMax: 0 }
  const { server, put, part, ask, get, send } = await start({ files, fileLimits: limits })
  const content = randomBytes(30_000_000)
  await put(content)
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone', 'X-API-Key': 'backend' }
  const urlOf = (file: Uint8Array): string => `${server.url}/v1/docs/plan/files/${hashOf(file)}`
  expect((await send('HEAD', hashOf(content))).headers.get('content-length')).toBe('30000000')
  const reading = new AbortController()
  const reader = (await fetch(urlOf(content), { headers, signal: reading.signal })).body?.getReader()
  await reader?.read()
  const refused = await get(content)
  expect([429, 503]).toContain(refused.status)
  expect(refused.headers.get('retry-after')).toBe('1')
  reading.abort()
  const readStart = async (): Promise<number> => {
    const response = await get(content, { headers: { Range: 'bytes=0-9' } })
    // The transfer keeps its place until the body has been sent.
    await response.arrayBuffer()
    return response.status
  }
  await expect.poll(readStart).toBe(206)

  const other = randomBytes(2_000_000)
  const writing = new AbortController()
  const body = new ReadableStream<Uint8Array>({ start: (sender) => sender.enqueue(other.subarray(0, 1_500_000)) })
  const range = { 'Content-Range': 'bytes 0-1999999/2000000' }
  const init = { method: 'PUT', headers: { ...headers, ...range }, body, duplex: 'half', signal: writing.signal }
  const broken = fetch(urlOf(other), init as RequestInit)
  const hasPiece = async (): Promise<boolean> => {
    for await (const { name } of files.list('')) if (name.includes(hashOf(other))) return true
    return false
  }
  await expect.poll(hasPiece).toBe(true)
  writing.abort()
  await expect(broken).rejects.toThrow()
  // What had arrived need not be sent again.
  await expect.poll(async () => (await (await ask(other)).json()).received).toBeGreaterThan(1_000_000)
  expect(await (await part(other, [1_000_000, 2_000_000])).json()).toMatchObject({ complete: true })
})
