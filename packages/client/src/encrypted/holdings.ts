/** Visits a person's encrypted documents, whether or not the application has them open. */
import type { FieldSpecs } from '@joinery/core'
import { standInSchema } from '@joinery/core/internal'
import { refuse } from '@joinery/http-client/common'
import type { ClientParts } from '../client/parts.ts'
import type { DocReplica } from '../local/storage-provider.ts'
import { outboxOf } from '../outbox/outbox.ts'
import type { Bridge } from './document/bridge.ts'
import { whenRestored } from './document/restoring.ts'
import type { Keyring } from './identity/keyring.ts'
import { isOffline } from './request-failures.ts'

/** What a visit uses of an `EncryptedReplica`. */
interface Visited {
  readonly bridge: Bridge<FieldSpecs>
  readonly sharing: { check(): Promise<void> }
}

/** One person's encrypted documents. */
export interface Holdings {
  readonly keyring: Keyring
  readonly parts: ClientParts
  /** What all their ids begin with. */
  readonly prefix: string
  readonly isEncrypted: (id: string) => boolean
  readonly encrypted: (replica: DocReplica<FieldSpecs>) => Visited
}

/** Runs a task for a few documents at a time. One that fails does not keep the others back. */
export async function forEachDocument(
  { keyring }: Holdings,
  ids: Iterable<string>,
  task: (id: string) => Promise<void>,
): Promise<void> {
  const queue = [...ids]
  const failures: unknown[] = []
  async function work(): Promise<void> {
    for (let id = queue.shift(); id !== undefined; id = queue.shift()) {
      await task(id).catch((error: unknown) => void failures.push(error))
    }
  }
  await Promise.all(Array.from({ length: keyring.options.limits.listReadsMax }, work))
  if (failures.length > 0) throw failures[0]
}

/**
 * Runs a task once the server has sent or refused a document, and again if the application opens or closes the document
 * meanwhile. Rejects with `CLIENT_OFFLINE`.
 */
export async function visit<T>(holdings: Holdings, id: string, task: (replica: Visited) => T | Promise<T>): Promise<T> {
  const { keyring, parts, encrypted } = holdings
  const { context } = keyring.options
  const isConnected = (): boolean => context.session.online && !keyring.isClosed && !context.turn.isOver
  const requireConnection = () => isConnected() || refuse('CLIENT_OFFLINE', 'checking documents needs a connection')
  const attempt = async (opened: DocReplica<FieldSpecs>): Promise<{ result: T } | undefined> => {
    const replica = encrypted(opened)
    const { bridge } = replica
    await opened.loaded
    await bridge.until(() => bridge.carrier.isLive || !!bridge.carrier.refusal || !isConnected())
    await whenRestored(bridge)
    requireConnection()
    if (bridge.isClosed) return undefined
    const result = await task(replica)
    requireConnection()
    return bridge.isClosed ? undefined : { result }
  }
  requireConnection()
  const open = [...parts.documents.living].findLast((each) => each.id === id && parts.documents.isOpen(id))
  const options = {
    id,
    context,
    schema: standInSchema(),
    type: 'doc',
    types: undefined,
    seed: undefined,
    schemaless: {},
  }
  const done = await (open ? attempt(open.replica) : outboxOf(parts).background.run(options, isConnected, attempt))
  return done ? done.result : visit(holdings, id, task)
}

/** Shows a failure of background work in the status of the keys. */
export function report(keyring: Keyring, error: Error): void {
  if (keyring.isClosed || isOffline(error)) return
  keyring.error = error
  keyring.changed.emit()
}
