/** Features attach to the server without any edit of the centre. */

import { randomBytes, randomUUID } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { newActor } from '@joinery/core/system'
import { boundedLog } from '@joinery/http'
import { memoryStore } from '@joinery/storage/memory'
import { build } from 'esbuild'
import { pino } from 'pino'
import { expect, onTestFinished, test, vi } from 'vitest'
import * as z from 'zod'
import { createService } from '../src/api/service.ts'
import { openContent } from '../src/content/open-content.ts'
import { loadConverters } from '../src/content/rich-text/load.ts'
import type { Feature } from '../src/feature.ts'
import { createApi } from '../src/http/api.ts'
import { type AppParts, createAppWith } from '../src/http/app.ts'
import { describedHost } from '../src/http/described-host.ts'
import { addEndpoint, type Endpoints } from '../src/http/endpoint.ts'
import { noQuery } from '../src/http/schemas/requests.ts'
import { openKeyRing } from '../src/keys.ts'
import { defaultServerLimits as limits } from '../src/limits.ts'
import { serverMetrics } from '../src/metrics/metrics.ts'

type TestFeature = Feature<unknown, { activity?: readonly string[] }>

const activityFeature: TestFeature = {
  attach() {
    const activity: string[] = []
    return { api: { activity }, afterCommit: ({ key, version }) => activity.push(`${key.id}@${version}`) }
  },
}

function addActivityRoute(to: Endpoints, activity: readonly string[] | undefined): void {
  addEndpoint(to, {
    method: 'get',
    path: '/v1/activity',
    operationId: 'getActivity',
    summary: 'List commits',
    description: 'Oldest first.',
    query: noQuery,
    answers: { 200: { description: 'The commits.', schema: z.object({ activity: z.array(z.string()) }) } },
    refusals: [],
    handle: async () => ({ status: 200, body: { activity } }),
  })
}

async function serverWith(...features: readonly TestFeature[]) {
  const [store, metrics, now, random] = [memoryStore(), serverMetrics(), Date.now, randomBytes]
  const warnings: string[] = []
  const onWarning = (message: string): void => void warnings.push(message)
  const service = createService(
    { store, actor: newActor('server'), newIncarnation: randomUUID, nowMs: now, onWarning },
    features,
    { openContent: (sources) => openContent(sources, { loadConverters }) },
  )
  onTestFinished(() => service.drain())
  const keys = await openKeyRing({ store, random, now })
  const log = boundedLog({ logger: pino({ level: 'silent' }), now, limits })
  const loadApi = vi.fn(async (parts: AppParts) =>
    createApi(parts, { host: describedHost('1'), routes: (to) => addActivityRoute(to, service.activity) }),
  )
  const app = createAppWith(
    { service, keys, log, metrics, random, now, limits, allowOrigins: [], loopbackOnly: false, tls: false },
    { loadApi, hooks: features.flatMap((feature) => feature.http?.(service) ?? []) },
  )
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone', 'Content-Type': 'application/json' }
  const call = async (path: string, init?: RequestInit) =>
    app.fetch(new Request(`http://localhost${path}`, { headers, ...init }))
  const put = (id: string) => call(`/v1/docs/${id}`, { method: 'PUT', body: '{"type":"lww","value":1}' })
  return { call, put, metrics, warnings, log, loadApi }
}

test('a feature sees commits, and serves a route that is described and measured', async () => {
  const { call, put, metrics } = await serverWith(activityFeature)
  await put('plan')
  await put('notes')
  expect(await (await call('/v1/activity')).json()).toEqual({ activity: ['plan@1', 'notes@1'] })
  expect(await (await call('/openapi.json')).text()).toContain('getActivity')
  expect(await metrics.text()).toContain('route="/v1/activity"')
})

test('the first requests load the API once', async () => {
  const { put, loadApi } = await serverWith()
  expect(loadApi).not.toHaveBeenCalled()
  expect(await Promise.all([put('plan'), put('notes')])).toMatchObject([{ status: 201 }, { status: 201 }])
  expect(loadApi).toHaveBeenCalledOnce()
})

test('an API that cannot be loaded fails the health check, and the cause is logged', async () => {
  const { call, log, loadApi } = await serverWith()
  const [cause, failed] = [new Error('no such module'), vi.spyOn(log, 'failed')]
  loadApi.mockRejectedValue(cause)
  expect(await (await call('/healthz')).json()).toMatchObject({ status: 500, code: 'INTERNAL' })
  expect(failed).toHaveBeenCalledWith(cause, expect.anything(), expect.stringContaining('restart'))
})

test('a hook that throws after a commit fails neither the write nor the other hooks', async () => {
  const afterCommit = (): never => {
    throw new Error('broken')
  }
  const { call, put, warnings } = await serverWith({ attach: () => ({ afterCommit }) }, activityFeature)
  expect((await put('plan')).status).toBe(201)
  expect(await (await call('/v1/activity')).json()).toEqual({ activity: ['plan@1'] })
  expect(warnings).toEqual(['the afterCommit hook of a feature failed'])
})

test('a feature can refuse a write that an earlier one has allowed asynchronously', async () => {
  const { call, put } = await serverWith(
    { attach: () => ({ beforeCommit: async () => undefined }) },
    { attach: () => ({ beforeCommit: () => ({ limit: 'documents', max: 0 }) }) },
  )
  expect((await put('plan')).status).toBe(429)
  expect((await call('/v1/docs/plan')).status).toBe(404)
})

test('a server without features bundles without their code', async () => {
  const resolveDir = fileURLToPath(new URL('../src', import.meta.url))
  const stdin = {
    contents: "export * from './api/service.ts'; export * from './http/app.ts'; export * from './http/api.ts'",
    resolveDir,
  }
  const { metafile } = await build({
    stdin,
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    packages: 'external',
  })
  const modules = Object.keys(metafile.inputs)
  expect(modules).toContainEqual(expect.stringContaining('documents/commit.ts'))
  expect(modules.filter((path) => /src\/(features|console)\//.test(path))).toEqual([])
})

test('the document service uses no module of Node except for hashing', async () => {
  const { metafile } = await build({
    entryPoints: [fileURLToPath(new URL('../src/api/service.ts', import.meta.url))],
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    conditions: ['@joinery/source'],
    platform: 'node',
  })
  const imports = Object.values(metafile.outputs).flatMap((output) => output.imports.map(({ path }) => path))
  expect(imports).toEqual(['node:crypto'])
})
