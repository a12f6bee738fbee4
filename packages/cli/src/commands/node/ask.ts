/** `joinery node status|join|get|set|…`: sends requests to the running node over its control socket. */

import { existsSync } from 'node:fs'
import type { CollectionStatus } from '@joinery/node'
import {
  type NodeControlClient,
  nodeControlClient,
  type RosterControlClient,
  rosterControlClient,
  tokenControlClient,
} from '@joinery/node/control'
import { controlSocketPath } from '@joinery/server/control-path'
import { parseStoreUrl, storePath } from '@joinery/storage/url'
import type { Operation } from '@joinery/sync'
import { pathsOf } from '../../admin/existing-store.ts'
import { UsageError } from '../../failures/failure.ts'
import { placementLines } from '../../nodes/placement-text.ts'
import { printWarnings } from '../../nodes/roster.ts'
import { objectArgument } from '../../options/json-argument.ts'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'

/** How to find a running node. */
export interface NodeTarget {
  readonly store: string
  readonly control?: string
}

/** Returns the path of a node's control socket, which is next to its store by default. */
export function controlPathOf({ store, control }: NodeTarget): string {
  if (control !== undefined) return control
  const file = storePath(parseStoreUrl(store))
  const path = file === undefined ? undefined : controlSocketPath(file)
  if (path === undefined) {
    throw new UsageError('cannot derive a control socket path from this store', 'Specify a short path with --control.')
  }
  return path
}

export function nodeAt(target: NodeTarget): NodeControlClient {
  return nodeControlClient(socketOf(target))
}

export function rosterAt(target: NodeTarget): RosterControlClient {
  return rosterControlClient(socketOf(target))
}

/** Warns if the node's answers may lack data. */
export async function warnOfGaps(target: NodeTarget, { stderr }: Environment): Promise<void> {
  try {
    printWarnings(stderr, await rosterAt(target).status())
  } catch (error) {
    // The command reports this itself, after it has checked its arguments.
    if ((error as { readonly code?: unknown }).code !== 'NODE_NOT_RUNNING') throw error
  }
}

/** Finds the control socket of a running node. */
export function socketOf(target: NodeTarget): string {
  const places = target.control === undefined ? pathsOf(parseStoreUrl(target.store)) : []
  const found = places.flatMap((place) => controlSocketPath(place) ?? []).find((path) => existsSync(path))
  return found ?? controlPathOf(target)
}

export interface RequestFlags extends NodeTarget {
  readonly json: boolean
}

export async function printStatus({ json, ...target }: RequestFlags, { stdout }: Environment): Promise<void> {
  const status = await nodeAt(target).status()
  printLine(stdout, json ? status : statusText(status))
  if (!json && status.placement) printLine(stdout, placementLines(status.placement).map(printable).join('\n'))
}

function statusText({
  node: name,
  region,
  address,
  actor,
  peers,
  members,
  replication,
  transport,
  isSigned,
  forks,
  unknownSigners = [],
  documents,
  collection,
}: Awaited<ReturnType<NodeControlClient['status']>>): string {
  const connected = new Set(peers.map((peer) => peer.node))
  const others = members
    .filter((member) => member.node !== name)
    .map((member) => {
      const way = connected.has(member.node) ? 'connected' : 'not connected'
      return `  member     ${member.node}  ${member.region}  ${member.address}  ${member.state}, ${way}`
    })
  return [
    `${name}  ${region}  ${address}`,
    `  actor      ${actor}`,
    ...others,
    `  documents  ${documents}, digest ${replication.digest}`,
    ...(collection?.tombstones || collection?.epoch ? [`  deleted    ${tombstonesText(collection)}`] : []),
    `  signed     ${isSigned ? 'yes; unsigned changes are rejected' : 'no'}`,
    ...unknownSigners.map(
      (signer) => `  rejected   changes and placement rules by ${signer}: add its key to the --signers file`,
    ),
    ...forks.map(
      ({ life, actor, from }) =>
        `  fork       ${actor} in ${life.document}${from === undefined ? '' : `, changes from ${from} on are ignored`}`,
    ),
    `  waiting    ${replication.unstoredBytes} bytes to store, ${replication.pushes} pushes, ${replication.early} changes that need earlier ones`,
    `  messages   ${transport.sentMessages} sent (${transport.sentBytes} bytes), ${transport.receivedMessages} received (${transport.receivedBytes} bytes), ${transport.droppedMessages} dropped`,
  ]
    .map(printable)
    .join('\n')
}

function tombstonesText({ tombstones, epoch, waitingFor, fencedBy }: CollectionStatus): string {
  return [
    `tombstones: ${tombstones}`,
    ...(epoch > 0 ? [`last removal at ${new Date(epoch).toISOString().slice(0, 19)}Z`] : []),
    ...(waitingFor.length > 0 ? [`the next waits for ${waitingFor.join(' and ')}`] : []),
    ...(fencedBy === undefined ? [] : [`missed a removal by ${fencedBy}`]),
  ].join(', ')
}

export async function getDocument(
  document: string,
  { json, after, ...target }: RequestFlags & { readonly after?: string },
  { stdout }: Environment,
): Promise<void> {
  const value = await (after === undefined
    ? nodeAt(target).get(document)
    : tokenControlClient(socketOf(target)).get(document, after))
  printLine(stdout, `${JSON.stringify(value, undefined, json ? undefined : 2)}`)
}

export interface SetOptions extends RequestFlags {
  readonly document: string
  /** One JSON string per operation. */
  readonly operations: readonly string[]
  /** Wait until another node has the change. */
  readonly replicated: boolean
  readonly after?: string
  readonly printToken: boolean
}

export async function setDocument(options: SetOptions, { stdout }: Environment): Promise<void> {
  const { document, after, printToken, json } = options
  const operations = options.operations.map(parsed)
  if (after === undefined && !printToken) await nodeAt(options).set(document, operations, options)
  else {
    const token = await tokenControlClient(socketOf(options)).set(document, operations, options)
    if (printToken) printLine(stdout, json ? { token } : token)
  }
}

function parsed(text: string): Operation {
  return objectArgument(text, {
    rule: `${text} is not a JSON object`,
    advice: 'Specify an operation such as \'{"path":["title"],"of":"lww","set":"Hello"}\'.',
    // Rounding this nanosecond timestamp is harmless, because it is stored with microsecond precision.
    mayBeRounded: ([name]) => name === 'ts_unix_ns',
  }) as Operation
}
