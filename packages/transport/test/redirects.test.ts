import { expect, test, vi } from 'vitest'
import { httpLinks } from '../src/http-link.ts'
import { fetchWrite } from '../src/redirects.ts'

const headers = { 'X-API-Key': 'secret' }
const answering = (first: object) => vi.fn().mockResolvedValue({ status: 200 }).mockResolvedValueOnce(first)

test.each([
  ['https://a.example', '/moved', 200],
  ['http://a.example', 'https://a.example/', 200],
  ['https://a.example', 'http://a.example/', 308],
  ['https://a.example', 'https://a.example:8443/', 308],
  ['https://a.example', '//b.example/', 308],
])('a request with a key that %s redirects to %s ends with %i', async (url, location, status) => {
  for (const method of ['GET', 'PUT']) {
    const fetch = answering({ status: 308, headers: new Headers({ location }) })
    expect(await fetchWrite(fetch, url, { method, headers })).toMatchObject({ status })
  }
})

test('a browser, which hides redirects, follows only those of reads', async () => {
  const send = (method: string) => fetchWrite(answering({ status: 0 }), 'https://a.example', { method, headers })
  expect([await send('GET'), await send('PUT')]).toEqual([{ status: 200 }, { status: 0 }])
})

test('frames, which contain the key, are not sent to another origin', async () => {
  const fetch = answering(Response.redirect('https://b.example/', 307))
  const link = httpLinks(fetch)('wss://a.example/v1/sync')
  link.addEventListener('open', () => link.send(new Uint8Array(1)))
  await new Promise((resolve) => link.addEventListener('close', resolve))
  expect(fetch).toHaveBeenCalledOnce()
})
