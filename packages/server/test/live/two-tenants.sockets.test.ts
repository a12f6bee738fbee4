/**
 * Two tenants use one server, with the same ids of documents. No answer, frame, metric or log line of one contains
 * anything of the other. The routes come from `/openapi.json`, so new ones are walked as well.
 */
import { createHash } from 'node:crypto'
import { Doc, defineSchema, encodeBundle, lww } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import type { ClientFrame, ServerFrame } from '@joinery/sync'
import { expect, test } from 'vitest'
import { type PeopleServer, startPeople } from './people.ts'
import { hello, openRaw, type RawClient, subscribe } from './raw-client.ts'

const schema = defineSchema({ title: lww<string>() })

interface Tenant {
  readonly name: string
  readonly person: string
  readonly title: string
}

const red: Tenant = { name: 'redfirm', person: 'rose', title: 'crimson' }
const blue: Tenant = { name: 'bluefirm', person: 'skye', title: 'azure' }

/** Words that only this tenant may see. */
const wordsOf = ({ name, person, title }: Tenant): RegExp => new RegExp(`${name}|${person}|${title}`)

type Method = 'get' | 'put' | 'post' | 'delete'
type Paths = Readonly<Record<string, Readonly<Partial<Record<Method, object>>>>>

/** What each request sends, by method and path; others send nothing. */
const bodies = ({ title }: Tenant): Readonly<Record<string, object>> => ({
  'put /v1/docs/{docID}': { type: 'doc', value: { title: { type: 'lww', value: title } } },
  'post /v1/docs/{docID}/ops': { type: 'doc', ops: [{ path: ['title'], of: 'lww', set: title }] },
  'put /v1/docs/{docID}/access/{who}': { role: 'reader' },
  'post /v1/docs/{docID}/access': { invitation: 'none' },
  'post /v1/docs/{docID}/migrations': { change: '' },
  'post /v1/docs/{docID}/restore': { version: 1 },
  'post /v1/docs/{docID}/versions': { name: title },
  'post /v1/docs/{docID}/invitations': { role: 'reader' },
  [`put ${FILE}`]: { drawing: title },
  'post /v1/docs/{docID}/keys': { previous: '', hash: 'a'.repeat(43), entry: title },
  'post /v1/identities/{who}': { at: 0, entries: [title] },
  'put /v1/schemas': { schemas: [{ prefix: 'typed/', types: { [title]: 'text' } }] },
  'put /v1/limits': { documents: 1000 },
  'post /v1/webhooks': { url: 'no address' },
  'put /v1/access/rules': { documents: 'plan*', who: '*', role: 'writer' },
})

/** A file is named by its content. */
const hashOf = (body: object | undefined): string => createHash('sha256').update(JSON.stringify(body)).digest('hex')

const FILE = '/v1/docs/{docID}/files/{hash}'

const queries: Readonly<Record<string, string>> = {
  'delete /v1/docs/{docID}/invitations': '?id=none',
  'delete /v1/docs/{docID}/versions': '?version=1',
  'get /v1/docs/{docID}/richtext': '?path=body',
  'delete /v1/access/rules': '?documents=plan*&who=*',
  'delete /v1/webhooks': '?id=none',
  'post /v1/webhooks/test': '?id=none',
  'post /v1/webhooks/replay': '?id=none',
  'get /v1/webhooks/refused': '?id=none',
  'get /v1/lists': '?prefix=pl&fields=title',
  'get /v1/search': '?q=&fields=title',
  'delete /v1/schemas': '?prefix=typed/',
  'get /v1/access/explain': '?document=plan&action=write',
}

/** What whoever acts for a tenant may not do. */
const refusals: Readonly<Record<string, number>> = {
  'post /v1/docs/{docID}/access': 403,
  'post /v1/docs/{docID}/migrations': 400,
  'post /v1/docs/{docID}/keys': 409,
  'get /v1/docs/{docID}/geojson': 422,
  'get /v1/docs/{docID}/jsonld': 422,
  'post /v1/docs/{docID}/geojson': 415,
  'post /v1/docs/{docID}/jsonld': 415,
  'put /v1/docs/{docID}/geojson': 415,
  'put /v1/docs/{docID}/jsonld': 415,
  'put /v1/limits': 401,
  'post /v1/webhooks': 400,
  'post /v1/webhooks/test': 404,
  'post /v1/webhooks/replay': 404,
  'get /v1/webhooks/refused': 404,
  'delete /v1/webhooks': 404,
}

/** Reads an answer; of a stream, what it begins with. */
async function textOf(answer: Response): Promise<string> {
  if (!answer.headers.get('content-type')?.startsWith('text/event-stream')) return answer.text()
  const reader = answer.body!.getReader()
  const { value } = await reader.read()
  await reader.cancel()
  return Buffer.from(value ?? []).toString()
}

/** Asks for every route. Deletions come last, so that the others find something. */
async function walk({ url }: PeopleServer, tenant: Tenant, asks: (method: Method) => boolean): Promise<string[]> {
  const credential = `${tenant.name}:backend`
  const headers = { 'X-Tenant-ID': tenant.name, 'X-Node-ID': tenant.person, 'X-API-Key': credential }
  const { paths } = (await (await fetch(`${url}/openapi.json`)).json()) as { readonly paths: Paths }
  const answers: string[] = []
  const routes = Object.entries(paths).flatMap(([path, methods]) =>
    (Object.keys(methods) as Method[]).map((method) => ({ path, method })),
  )
  expect(routes.length).toBeGreaterThan(15)
  // What belongs to a document is made after it, and removed before it.
  if (asks('delete')) routes.reverse()
  for (const { path, method } of routes.filter((route) => asks(route.method))) {
    const target = path
      .replace('{docID}', 'plan')
      .replace('people/{who}', `people/user:${tenant.person}`)
      .replace('identities/{who}', 'identities/user:anna')
      .replace('{who}', '*')
      .replace('{hash}', hashOf(bodies(tenant)[`put ${FILE}`]))
    const body = bodies(tenant)[`${method} ${path}`]
    const answer = await fetch(`${url}${target}${queries[`${method} ${path}`] ?? ''}`, {
      method: method.toUpperCase(),
      headers: { ...headers, ...(body && { 'Content-Type': 'application/json' }) },
      ...(body && { body: JSON.stringify(body) }),
    })
    const refusal = refusals[`${method} ${path}`]
    if (refusal === undefined) expect(answer.status, `${method} ${path}`).toBeLessThan(300)
    else expect(answer.status).toBe(refusal)
    answers.push(`${method} ${path} ${JSON.stringify([...answer.headers])} ${await textOf(answer)}`)
  }
  return answers
}

async function join({ wsUrl }: PeopleServer, { name, person }: Tenant): Promise<RawClient & { handle: number }> {
  const client = await openRaw(wsUrl)
  const greeting = { ...hello(person, name), credential: `${name}:backend` } as ClientFrame
  client.send(greeting, { ...subscribe('plan'), deflates: false, shortens: false } as ClientFrame)
  const { handle } = await client.next('subscribed')
  await client.next('synced')
  client.send({ kind: 'presence', handle, state: Buffer.from(person) }, { kind: 'list' })
  // It comes in versions that the released types do not know.
  await expect.poll(() => client.heard.some(({ kind }) => (kind as string) === 'listed')).toBe(true)
  return { ...client, handle }
}

/** Everything in a frame, its bytes as text. */
const shown = (frame: ServerFrame): string =>
  JSON.stringify(frame, (_, value: unknown) =>
    value instanceof Uint8Array ? Buffer.from(value).toString('latin1') : value,
  )

function changeBy({ person, title }: Tenant, incarnation: string): Uint8Array {
  const doc = new Doc({ schema, actor: newActor(person), incarnation })
  return encodeBundle([doc.change((root) => root.title.set(title)) as Uint8Array])
}

test('neither sees anything of the other, on any route, frame, metric or log line', async () => {
  const at = await startPeople({ files: 'memory:' })
  const isRead = (method: Method): boolean => method === 'get'
  const isWrite = (method: Method): boolean => method === 'put' || method === 'post'
  const answers = new Map<Tenant, string[]>([
    [red, await walk(at, red, isWrite)],
    [blue, await walk(at, blue, isWrite)],
  ])
  for (const { name, person } of [red, blue]) {
    await at.call(`${name}:backend`, 'PUT', `docs/${person}`, { type: 'lww', value: 1 })
  }
  for (const tenant of [red, blue]) {
    const { json } = await at.call(`${tenant.name}:backend`, 'GET', 'docs/plan?version=1&bytes=true')
    answers.get(tenant)?.push(JSON.stringify(json) + Buffer.from(json.bytes, 'base64').toString('latin1'))
  }
  const sessions = [await join(at, red), await join(at, blue)] as const
  const heard = sessions.map(({ heard: frames }) => frames)
  const [reds, blues] = sessions
  const { incarnation } = (await at.call(`${red.name}:backend`, 'GET', 'docs/plan')).json
  const batch = { batch: 1, tellReceived: false, restart: false } as const
  reds.send({ kind: 'changes', handle: reds.handle, ...batch, payload: changeBy(red, incarnation) })
  await reds.next('ack')
  for (const tenant of [red, blue]) answers.get(tenant)?.push(...(await walk(at, tenant, isRead)))
  // The handle of the other tenant's document means nothing on this connection.
  blues.send({ kind: 'presence', handle: reds.handle, state: Buffer.from(blue.person) })
  blues.send({ kind: 'changes', handle: reds.handle, ...batch, payload: changeBy(blue, incarnation) })
  expect(await blues.next('goodbye')).toMatchObject({ code: 'malformed' })
  expect((await at.call(`${red.name}:backend`, 'GET', 'docs/plan')).json.value).toEqual({ title: red.title })
  for (const tenant of [red, blue])
    answers.get(tenant)?.push(...(await walk(at, tenant, (method) => method === 'delete')))

  for (const [own, other, frames] of [
    [red, blue, heard[0]],
    [blue, red, heard[1]],
  ] as const) {
    const seen = [...(answers.get(own) ?? []), ...(frames ?? []).map(shown)]
    expect(seen.join('\n')).toMatch(wordsOf(own))
    for (const text of seen) expect(text).not.toMatch(wordsOf(other))
  }
  expect(await at.sync.metrics()).not.toMatch(new RegExp(`${wordsOf(red).source}|${wordsOf(blue).source}`))
  for (const line of at.logged) expect(wordsOf(red).test(line) && wordsOf(blue).test(line), line).toBe(false)
  expect(at.logged.some((line) => wordsOf(red).test(line))).toBe(true)
  // What a tenant writes is in no log.
  expect(at.logged.join('\n')).not.toMatch(`${red.title}|${blue.title}`)
})

test('a credential of one tenant opens nothing of the other', async () => {
  const at = await startPeople()
  await at.call('redfirm:rose', 'PUT', 'docs/plan', { type: 'lww', value: 1 })
  const headers = { 'X-Tenant-ID': red.name, 'X-Node-ID': 'skye', 'X-API-Key': 'bluefirm:skye' }
  expect((await fetch(`${at.url}/v1/docs/plan`, { headers })).status).toBe(403)
  const client = await openRaw(at.wsUrl)
  client.send({ ...hello('skye', red.name), credential: 'bluefirm:skye' } as ClientFrame)
  expect(await client.next('goodbye')).toMatchObject({ code: 'permission_denied' })
})
