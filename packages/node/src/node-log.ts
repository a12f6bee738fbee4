/** Logs node activity. Logging is rate-limited because peers control how often these events occur. */
import { type Scheduler, StoreError, TokenBucket } from '@joinery/sync'
import type { Output } from '@joinery/sync/replication'
import type { Logger } from 'pino'
import { collectionLineOf } from './collection/log-lines.ts'
import { type NodeLimits, nodeLimits } from './limits.ts'
import type { NodeObserver } from './observer.ts'
import { logLineOf } from './placement/log-lines.ts'
import { rosterLineOf } from './roster/log-lines.ts'

/** Options of the observer that logs a node's activity. */
export interface NodeLogOptions {
  /** Receives the log entries. */
  readonly logger: Logger
  /** Supplies the clock for limiting repeated log entries. */
  readonly scheduler: Pick<Scheduler, 'nowMs'>
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<NodeLimits>
}

type Level = 'info' | 'warn' | 'error'

/** Creates an observer that logs node names, document names, codes and counts, but never user content. */
export function nodeLog({ logger, scheduler, limits }: NodeLogOptions): NodeObserver {
  const { logLinesPerSecondMax, logLinesBurstMax } = { ...nodeLimits, ...limits }
  const bucket = new TokenBucket(logLinesPerSecondMax, logLinesBurstMax, scheduler.nowMs())
  let leftOut = 0
  const say = (level: Level, members: object, message: string): void => {
    if (bucket.take(scheduler.nowMs()) > 0) {
      leftOut += 1
      return
    }
    logger[level](leftOut === 0 ? members : { ...members, leftOut }, message)
    leftOut = 0
  }
  return {
    connected: ({ node, region, address }) => say('info', { peer: node, region, address }, 'connected'),
    disconnected: (node) => say('info', { peer: node }, 'disconnected'),
    refused: (code, { node, remote, detail }) => say('warn', { code, peer: node, remote, detail }, 'connection failed'),
    storeFailed: (error, document) => say('error', { document, ...described(error) }, 'the store failed'),
    output: (output) => sayOutput(output, say),
    placement: (event) => say(...logLineOf(event)),
    collection: (event) => say(...collectionLineOf(event)),
    roster(entry, before) {
      const line = rosterLineOf(entry, before)
      if (line !== undefined) say(...line)
    },
    placementWarning: (detail) => logger.warn({ detail }, 'a placement rule was relaxed'),
    // Not rate-limited: it is reported only once, amid the refusals that use up the limit.
    unknownSigner: (signer) =>
      logger.error({ signer }, 'rejecting the changes and placement rules of a node that is not among the signers'),
  }
}

/** Returns log fields for an error. Only `StoreError` messages are known to be free of user content. */
function described(error: unknown): object {
  const { code, name } = Object(error) as { readonly code?: unknown; readonly name?: unknown }
  return error instanceof StoreError ? { code, detail: error.message } : { code, type: name }
}

function sayOutput(output: Output, say: (level: Level, members: object, message: string) => void): void {
  switch (output.type) {
    case 'member':
      say('info', { peer: output.node, state: output.state, address: output.address }, 'member updated')
      break
    case 'forked':
      say(
        'warn',
        {
          document: output.life.document,
          actor: output.actor,
          peer: output.from,
          isProven: output.proof !== undefined,
        },
        'fork detected: an actor has two histories',
      )
      break
    case 'renewed':
      say(
        'warn',
        { document: output.life.document },
        'peers have changes from this node that it has lost: continuing under a new actor id',
      )
      break
    case 'diverged':
      say('error', { document: output.life.document }, 'a peer has a different state at the same version')
      break
    case 'too-large':
      say(
        'error',
        { document: output.life.document, bytes: output.bytes },
        'a document is too large to send to peers that do not have it',
      )
      break
    case 'repaired':
      say('info', { document: output.life.document }, 'a damaged document was restored from peers')
      break
    case 'peer-refused':
      say('warn', { peer: output.from, code: output.code }, 'refused a message from a peer')
      break
    default:
  }
}

/** Combines several observers into one. */
export function observers(all: readonly NodeObserver[]): NodeObserver {
  return {
    connected: (peer) => each((one) => one.connected?.(peer)),
    disconnected: (node) => each((one) => one.disconnected?.(node)),
    refused: (code, who) => each((one) => one.refused?.(code, who)),
    output: (output) => each((one) => one.output?.(output)),
    placement: (event) => each((one) => one.placement?.(event)),
    collection: (event) => each((one) => one.collection?.(event)),
    roster: (entry, before) => each((one) => one.roster?.(entry, before)),
    placementWarning: (warning) => each((one) => one.placementWarning?.(warning)),
    unknownSigner: (node) => each((one) => one.unknownSigner?.(node)),
    stored: (seconds) => each((one) => one.stored?.(seconds)),
    storeFailed: (error, document) => each((one) => one.storeFailed?.(error, document)),
  }
  function each(tell: (one: NodeObserver) => void): void {
    for (const one of all) tell(one)
  }
}
