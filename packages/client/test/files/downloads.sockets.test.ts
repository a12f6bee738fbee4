/** A read retries after temporary failures, and rejects after permanent ones. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { startTeam } from '../../../server/test/live/team.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { openFiles } from '../../src/files.ts'
import type { ClientOptions } from '../../src/index.ts'

const BOB = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'bob', 'X-API-Key': 'bob' }

async function start(size: number) {
  const place = memoryFiles()
  const { client, call, url } = await startTeam({ files: place, fileLimits: { filePieceBytesMax: 100_000 } })
  const device = (who: string, options?: Partial<ClientOptions>) =>
    openFiles(client(who, options), { limits: { retryMsMin: 1, retryMsMax: 10 } })
  const content = new Uint8Array(size).fill(7)
  const anns = device('ann')
  const file = await anns.add('plan', content)
  await anns.saved()
  await call('ann', 'PUT', 'docs/plan', { type: 'lww', value: file })
  const pieces: string[] = []
  for await (const { name } of place.list('')) if (/\/\d+-\d+$/.test(name)) pieces.push(name)
  return { place, url, device, content, file, lastPiece: pieces.sort().at(-1)! }
}

test.each([
  ['changed', 5000, { code: 'CLIENT_REFUSED', problem: { code: 'FILE_DAMAGED' } }],
  ['changed', 90_000, { code: 'CLIENT_REFUSED', problem: { code: 'FILE_DAMAGED' } }],
  ['changed', 150_000, { code: expect.stringMatching(/^CLIENT_(REFUSED|BAD_ANSWER)$/) }],
  ['lost', 900_000, { code: 'CLIENT_REFUSED', problem: { code: 'FILE_DAMAGED' } }],
])('a read rejects if the server has %s a piece of %i bytes, until they are added again', async (how, size, error) => {
  const { place, device, content, file, lastPiece } = await start(size)
  // The HTTP server prints why it broke off a response.
  const printed = vi.spyOn(console, 'error').mockReturnValue()
  onTestFinished(() => printed.mockRestore())
  if (how === 'lost') await place.remove([lastPiece])
  else await place.write(lastPiece, new Uint8Array((await place.read(lastPiece))!.length))
  const bobs = device('bob')
  await expect(bobs.read('plan', file)).rejects.toMatchObject(error)
  const cats = device('cat')
  await cats.add('plan', content)
  await cats.saved()
  expect((await bobs.read('plan', file)).size).toBe(size)
})

test('a download that damage broke off cannot be resumed until the file is repaired', async () => {
  const { place, url, file, lastPiece } = await start(250_000)
  const printed = vi.spyOn(console, 'error').mockReturnValue()
  onTestFinished(() => printed.mockRestore())
  const download = (headers = {}) =>
    fetch(`${url}/v1/docs/plan/files/${file.hash}`, {
      headers: { ...BOB, ...headers },
    })
  const intact = (await place.read(lastPiece))!
  await place.write(lastPiece, new Uint8Array(intact.length))
  await expect(download().then((response) => response.blob())).rejects.toThrow()
  expect(await (await download({ Range: 'bytes=200000-' })).json()).toMatchObject({ code: 'FILE_DAMAGED' })
  await place.write(lastPiece, intact)
  expect((await download({ Range: 'bytes=200000-' })).status).toBe(206)
})

test.each([200, 403])('a read outlasts the page of a captive portal with status %i', async (status) => {
  const { device, file } = await start(5000)
  const pages = [new Response('<html>Sign in</html>', { status, headers: { 'Content-Type': 'text/html' } })]
  const bobs = device('bob', { fetch: async (url, init) => pages.pop() ?? fetch(url, init as RequestInit) })
  expect((await bobs.read('plan', file)).size).toBe(5000)
  expect(pages).toEqual([])
})

test('behind a proxy that leaves out ranges, a read takes one request, and rejects if its size is wrong', async () => {
  const { device, file } = await start(900_000)
  const withoutRange = vi.fn<NonNullable<ClientOptions['fetch']>>(
    (url, { headers: { Range: _, ...headers }, ...init }) => fetch(url, { ...init, headers } as RequestInit),
  )
  const bobs = device('bob', { fetch: withoutRange })
  await expect(bobs.read('plan', { ...file, size: 5 })).rejects.toMatchObject({ code: 'CLIENT_BAD_ANSWER' })
  withoutRange.mockClear()
  expect((await bobs.read('plan', file)).size).toBe(900_000)
  expect(withoutRange).toHaveBeenCalledOnce()
})

test('a read with a wrong size does not fail a simultaneous one', async () => {
  const { device, file } = await start(999)
  const bobs = device('bob')
  expect(await Promise.allSettled([bobs.read('plan', { ...file, size: 5 }), bobs.read('plan', file)])).toMatchObject([
    { reason: { code: 'CLIENT_BAD_ANSWER' } },
    { value: { size: 999 } },
  ])
})

test('a waiting read gets a file that is added on this device', async () => {
  const { device, content, file } = await start(999)
  const unreachable = vi.fn(() => Promise.reject(new TypeError('fetch failed')))
  const bobs = device('bob', { fetch: unreachable })
  const read = bobs.read('plan', file)
  await expect.poll(() => unreachable).toHaveBeenCalled()
  await bobs.add('plan', content)
  expect((await read).size).toBe(999)
})

test('saved waits for a file that is still being added', async () => {
  const { device, url } = await start(999)
  const bobs = device('bob')
  const adding = bobs.add('plan', new Uint8Array(500_000))
  await bobs.saved()
  const { hash } = await adding
  expect(bobs.uploads.list).toEqual([])
  expect((await fetch(`${url}/v1/docs/plan/files/${hash}`, { headers: BOB })).status).toBe(200)
})

test('a read bypasses the HTTP cache, which would keep a damaged part', async () => {
  const { device, file } = await start(999)
  const spy = vi.fn((url: string, init: unknown) => fetch(url, init as RequestInit))
  await device('bob', { fetch: spy }).read('plan', file)
  expect(spy).toHaveBeenCalledWith(expect.stringContaining(file.hash), expect.objectContaining({ cache: 'no-store' }))
})

test('a gallery is downloaded six requests at a time, and a missing file holds up no other', async () => {
  const { device } = await start(10)
  const anns = device('ann')
  const pictures = await Promise.all(Array.from({ length: 20 }, (_, i) => anns.add('plan', Uint8Array.of(i))))
  await anns.saved()
  const send = fetch
  const requests = { now: 0, most: 0 }
  const spy = vi.spyOn(globalThis, 'fetch').mockImplementation((...request) => {
    requests.now += 1
    requests.most = Math.max(requests.most, requests.now)
    return send(...request).finally(() => {
      requests.now -= 1
    })
  })
  onTestFinished(() => spy.mockRestore())
  const bobs = device('bob')
  const stop = new AbortController()
  const missing = [...'012345'].map((digit) =>
    bobs.read('plan', { ...pictures[0]!, hash: digit.repeat(64) }, { signal: stop.signal }),
  )
  expect(await Promise.all(pictures.map((picture) => bobs.read('plan', picture)))).toHaveLength(20)
  stop.abort()
  await Promise.allSettled(missing)
  expect(requests.most).toBeLessThanOrEqual(6)
})
