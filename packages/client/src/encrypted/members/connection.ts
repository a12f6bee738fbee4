/** Waits for the server, which orders all changes of members. */
import type { FieldSpecs } from '@joinery/core'
import { ClientError, quotaError, refuse } from '@joinery/http-client/common'
import { refusedError } from '../../common/refused-error.ts'
import type { Bridge } from '../document/bridge.ts'
import { REASONS } from '../document/status.ts'
import { fail } from '../errors.ts'
import type { Membership } from '../keys/membership.ts'

const OFFLINE = 'managing members needs a connection'

/** Waits until the document is live and `condition` holds. Rejects if the device is offline or has no access. */
export async function online<S extends FieldSpecs>(
  bridge: Bridge<S>,
  condition: () => boolean = () => true,
): Promise<Membership> {
  const { carrier } = bridge
  const isOffline = (): boolean => bridge.isOffline
  // A role may just have been granted.
  const isDenied = carrier.contact === 'refused' || carrier.access?.role === 'none'
  if (isDenied && !isOffline() && !bridge.isClosed) await bridge.waitFor(carrier.retry(), isOffline)
  await bridge.until(() => isOffline() || !!carrier.refusal || (carrier.isLive && condition()))
  if (bridge.isClosed) refuse('CLIENT_CLOSED', 'the document was closed')
  if (isOffline()) refuse('CLIENT_OFFLINE', OFFLINE)
  if (carrier.refusal) throw refusedError(carrier.refusal)
  await bridge.read()
  return bridge.membership ?? refuseState(bridge)
}

/** Like `doc.saved()`, but rejects when the connection is lost or a quota is exhausted. */
export async function saved<S extends FieldSpecs>(bridge: Bridge<S>): Promise<Membership> {
  const { carrier } = bridge
  let failure: Error | undefined
  await bridge.waitFor(carrier.saved(), () => {
    if (bridge.isOffline) failure = new ClientError('CLIENT_OFFLINE', OFFLINE)
    else if (carrier.held) failure = quotaError(carrier.held)
    // Drafts wait for a decision, or for the entry that the caller is about to append.
    return failure !== undefined || bridge.dispatch.isBlocked || bridge.dispatch.draftSealer !== undefined
  })
  if (failure) throw failure
  return online(bridge)
}

/** Sends local edits, and creates the document on the server if it is new. */
export async function send<S extends FieldSpecs>(bridge: Bridge<S>): Promise<Membership> {
  await bridge.flush()
  bridge.outbox.touch()
  return saved(bridge)
}

/** Reads the document again after the device has chosen another log, and stores that choice. */
export async function reread<S extends FieldSpecs>(bridge: Bridge<S>): Promise<void> {
  bridge.inbox.invalidate()
  await bridge.read()
  await bridge.savePin()
}

/** Throws unless the document is ready, and the person may append to its key log. */
export function requireOwner<S extends FieldSpecs>(bridge: Bridge<S>, membership: Membership): Membership {
  if (bridge.state !== 'ready') refuseState(bridge)
  if (membership.head && membership.self?.role !== 'owner')
    fail('ENCRYPTION_NOT_OWNER', 'you are not an owner of this document')
  return membership
}

export function refuseState<S extends FieldSpecs>({ state }: Bridge<S>): never {
  return fail('ENCRYPTION_STATE', REASONS[state] ?? 'the document is not loaded')
}
