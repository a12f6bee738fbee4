/** The counterparts in workerd of the harnesses in `live/` and `http/`. */
import type { Authenticate } from '../../../src/access/authenticate.ts'
import type { SyncObjectOptions } from '../../../src/cloudflare/index.ts'
import type { LimitAdmin } from '../../../src/features/quotas/types.ts'
import type { App } from '../../../src/http/app.ts'
import type { SyncServer } from '../../../src/index.ts'
import type { KeyRing } from '../../../src/keys.ts'
import type { JoineryServer } from '../../../src/server.ts'
import { request, type TestApp, type TestAppOptions } from '../../http/harness.ts'
import type { TestServer, TestServerOptions } from '../../live/harness.ts'
import { authenticate, type PeopleServer, peopleAt } from '../../live/people.ts'
import { only, startSite } from './site.ts'

const admitAll: Authenticate = (_, { tenant = '' }) => ({ tenant })

/** An object is never open, so `authenticate` admits everybody until the test creates a key. */
export async function startServer(options: TestServerOptions = {}): Promise<TestServer> {
  let isOpen = options.tokens === undefined
  const site = await startSite({ ...options, ...(isOpen && { authenticate: admitAll }) })
  const keys = only<KeyRing>('keys', {
    async create(key) {
      if (isOpen) await site.redeploy(options)
      isOpen = false
      return site.control({ command: 'keys.create', ...key })
    },
    revoke: (id) => site.control({ command: 'keys.revoke', id }),
  })
  const { store, wsUrl } = site
  const server = only<JoineryServer>('server', { url: site.urlOf() })
  return { server, keys, store, wsUrl, service: only('service'), warnings: only('warnings'), logged: only('logged') }
}

export async function startPeople(options: SyncObjectOptions = {}): Promise<PeopleServer> {
  const { urlOf, wsUrl, control } = await startSite({ authenticate, ...options })
  const tenantLimits = only<LimitAdmin>('tenantLimits', {
    set: (change) => control({ command: 'limits.set', ...change }),
    show: (tenant) => control({ command: 'limits.show', tenant }),
  })
  const sync = only<SyncServer>('sync', { tenantLimits })
  const { call, client } = peopleAt(urlOf)
  const url = urlOf()
  return {
    sync,
    url,
    wsUrl,
    call,
    logged: only('logged'),
    // The URL of a test's proxy has no path.
    client: (who, more) =>
      client(who, { ...more, ...(more?.url && { url: new URL(new URL(url).pathname, more.url).href }) }),
  }
}

export async function testApp(options: Omit<TestAppOptions, 'tls'> = {}): Promise<TestApp> {
  const { server, store, keys, service } = await startServer(options)
  const app = only<App>('app', {
    async fetch(sent) {
      const { url, method, headers } = sent
      const body = sent.body && (await sent.arrayBuffer())
      return fetch(url.replace(new URL(url).origin, server.url), { method, headers, body })
    },
  })
  const call: TestApp['call'] = (...given) => request(app, ...given)
  return { app, store, keys, service, call, logger: only('logger'), logged: only('logged') }
}
