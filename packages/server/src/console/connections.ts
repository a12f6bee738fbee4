/** Lists live connections and the documents they are subscribed to. */
import type { Principal } from '@joinery/sync'
import type { OpenSession, Sessions } from '../http/sessions.ts'
import type { KeyRing } from '../keys.ts'
import type { ConnectionPage, ConnectionRow } from './answers.ts'
import { consoleLimits } from './limits.ts'

export interface ConnectionQuery {
  /** Undefined selects all tenants. */
  readonly tenant: string | undefined
  /** A substring of the device, person or key name. */
  readonly text?: string | undefined
  /** Selects only connections subscribed to this document. */
  readonly document?: string | undefined
}

type Admitted = OpenSession & { readonly principal: Principal }

/** The maximum number of document ids listed per connection. */
const NAMED_MAX = 3

export class ConnectionList {
  readonly #sessions: Pick<Sessions, 'open'>
  readonly #keys: Pick<KeyRing, 'list'>

  constructor(sessions: Pick<Sessions, 'open'>, keys: Pick<KeyRing, 'list'>) {
    this.#sessions = sessions
    this.#keys = keys
  }

  /** Counts the connections subscribed to each of a tenant's documents. */
  followers(tenant: string): ReadonlyMap<string, number> {
    const counts = new Map<string, number>()
    for (const { session } of this.#of(tenant)) {
      for (const id of documentsOf(session)) counts.set(id, (counts.get(id) ?? 0) + 1)
    }
    return counts
  }

  /** How many connections each tenant has. */
  byTenant(): ReadonlyMap<string, number> {
    const counts = new Map<string, number>()
    for (const { principal } of this.#of(undefined)) {
      counts.set(principal.tenant, (counts.get(principal.tenant) ?? 0) + 1)
    }
    return counts
  }

  page({ tenant, text = '', document }: ConnectionQuery): ConnectionPage {
    const names = new Map(this.#keys.list().map(({ id, name }) => [id, name]))
    const found: ConnectionRow[] = []
    for (const { session, principal, sinceMs } of this.#of(tenant)) {
      const documents = documentsOf(session)
      if (document !== undefined && !documents.includes(document)) continue
      const { node, subject, key } = principal
      const row = {
        id: session.name,
        tenant: principal.tenant,
        node,
        ...(subject !== undefined && { who: subject }),
        ...(key !== undefined && { key: { id: key, name: names.get(key) ?? '' } }),
        since: new Date(sinceMs).toISOString(),
        documents: documents.slice(0, NAMED_MAX),
        documentCount: documents.length,
      }
      if (matches(row, text)) found.push(row)
    }
    const newest = found.sort((a, b) => (a.since < b.since ? 1 : -1))
    return { connections: newest.slice(0, consoleLimits.consolePageMax), total: found.length }
  }

  /** Closes a connection and returns whether it existed. The client reconnects after a short delay. */
  close(id: string, tenant: string | undefined): boolean {
    const found = this.#of(tenant).find(({ session }) => session.name === id)
    if (found !== undefined) end(found)
    return found !== undefined
  }

  closeAll(tenant: string): void {
    for (const open of this.#of(tenant)) end(open)
  }

  #of(tenant: string | undefined): readonly Admitted[] {
    return this.#sessions.open().flatMap((open) => {
      const { principal } = open.session
      const isShown = principal !== undefined && (tenant === undefined || principal.tenant === tenant)
      return isShown ? [{ ...open, principal }] : []
    })
  }
}

const RETRY_MS = 1_000

function end({ session }: OpenSession): void {
  const retry = { retryAfterMs: RETRY_MS, windowMs: 0 }
  session.end(1013, 'unavailable', 'an operator closed the connection', retry)
}

/** Returns the ids of a session's subscribed documents, excluding subscriptions to document lists. */
function documentsOf({ followed }: OpenSession['session']): readonly string[] {
  return followed.filter(({ query }) => query === undefined).map(({ id }) => id)
}

function matches({ node, who = '', key }: ConnectionRow, text: string): boolean {
  const wanted = text.toLowerCase()
  return [node, who, key?.id ?? '', key?.name ?? ''].some((name) => name.toLowerCase().includes(wanted))
}
