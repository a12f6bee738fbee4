/** Counts the situations that histories are meant to reach. */
import { isSnapshot } from '@joinery/core'
import { RemoteDocument } from '@joinery/sync'
import { onTestFinished } from 'vitest'
import { Replica } from '../../../src/document/replica.ts'
import { Deadline } from '../../../src/provisional/deadline.ts'
import { Ledger } from '../../../src/provisional/ledger.ts'
import type { World } from './world.ts'

export const faults = {
  fromPeer: 0,
  relayed: 0,
  crashAfterRelay: 0,
  linkCut: 0,
  reloadWithProvisional: 0,
  snapshotOverProvisional: 0,
  overdue: 0,
  removed: 0,
  repeated: 0,
  repeatedJointly: 0,
  refused: 0,
  revoked: 0,
  wrongClock: 0,
  discarded: 0,
  retried: 0,
  leftUnsaved: 0,
}

export function count(name: keyof typeof faults, hasOccurred = true): void {
  if (hasOccurred) faults[name] += 1
}

/** Calls `listener` after each call of a method, until the test ends. */
function after<K extends string, T extends Record<K, (...args: never[]) => unknown>>(
  owner: T,
  name: K,
  listener: (self: T, args: Parameters<T[K]>, result: unknown) => void,
): void {
  const original = owner[name]
  Reflect.set(owner, name, function (this: T, ...args: Parameters<T[K]>) {
    const result = original.apply(this, args)
    listener(this, args, result)
    return result
  })
  onTestFinished(() => void Reflect.set(owner, name, original))
}

export function countFaults({ server, network }: World): void {
  let hasUnflushed = false
  after(Ledger.prototype, 'add', ({ relayed, isEmpty }, [, isRelayed], verdict) => {
    count(isRelayed ? 'relayed' : 'fromPeer', verdict === 'applied' && !isEmpty)
    hasUnflushed ||= relayed.size > 0 && server.stalledCommits > 0
  })
  after(server, 'resume', () => {
    hasUnflushed = false
  })
  after(server, 'crash', () => count('crashAfterRelay', hasUnflushed))
  after(network, 'cut', () => count('linkCut', network.sentBytes > 0))
  after(Ledger.prototype, 'resume', ({ isEmpty }) => count('reloadWithProvisional', !isEmpty))
  after(Ledger.prototype, 'admits', ({ isEmpty }, [update]) =>
    count('snapshotOverProvisional', !isEmpty && isSnapshot(update)),
  )
  after(Ledger.prototype, 'remove', ({ transition }) => {
    count(transition?.edits.length ? 'repeated' : 'removed')
    count('repeatedJointly', Boolean(transition?.peers.length))
  })
  after(Deadline.prototype, 'check', (_, _args, isLost) => count('overdue', isLost === true))
  after(RemoteDocument.prototype, 'refused', (_, [{ code }]) => count(code === 'clock_skew' ? 'wrongClock' : 'refused'))
  after(RemoteDocument.prototype, 'permitted', (_, [{ role }]) =>
    count('revoked', role === 'reader' || role === 'none'),
  )
  after(Replica.prototype, 'discard', () => count('discarded'))
  after(Replica.prototype, 'retry', () => count('retried'))
}
