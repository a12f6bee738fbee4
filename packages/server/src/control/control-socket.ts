/**
 * The control socket of a running server. Only one process can open an embedded store, so while the server runs, CLI
 * commands send their requests to it over a socket next to the store.
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { type ControlSocket, listenForControl, readText } from '@joinery/control'
import { shownFailure } from '@joinery/http'
import { DataError, encodeArchive, readStore } from '@joinery/storage/archive'
import { structureOf } from '@joinery/storage/internal'
import { type DamagedRecord, DamagedRecordError, DamagedStoreError, type Store, StoreError } from '@joinery/sync'
import type { Logger } from 'pino'
import { documentShown } from '../api/document-shown.ts'
import { DAMAGE } from '../damage/control.ts'
import { withLeftOut } from '../damage/left-out.ts'
import { missingWrites, missingWritesNote } from '../damage/missing-writes.ts'
import { verifyStore } from '../damage/verify.ts'
import type { DocumentService } from '../document-service.ts'
import { identityEntries } from '../features/encryption/identities.ts'
import { documentDeletions } from '../features/files/deletions.ts'
import { expectedFiles, listedFiles } from '../features/files/expected-files.ts'
import { filesOwner } from '../features/files/ownership.ts'
import { filesPlace } from '../features/files/place.ts'
import type { LimitAdmin } from '../features/quotas/types.ts'
import { readWebhooks } from '../features/webhooks/carried.ts'
import { countWebhooks } from '../features/webhooks/webhook-book.ts'
import type { KeyRing } from '../keys.ts'
import { type ControlLimits, controlLimits } from './limits.ts'
import { patient } from './patient.ts'
import {
  type CompactRequest,
  type ControlAnswer,
  type ControlRequest,
  END_OF_ARCHIVE,
  parseRequest,
  type ReadRequest,
  scopeOf,
  type VerifyRequest,
} from './requests.ts'
import { runSettingsRequest } from './settings.ts'

/** The dependencies of a server's control socket. */
export interface ControlOptions {
  /** The API keys that clients authenticate with. */
  readonly keys: KeyRing
  /** The open store that holds the documents. */
  readonly store: Store
  /** Compacts and repairs documents on request. */
  readonly service: Pick<DocumentService, 'compact' | typeof DAMAGE>
  /** Absent if the host does not enforce tenant limits. */
  readonly tenantLimits?: LimitAdmin | undefined
  /** Receives the log entries. */
  readonly logger: Logger
  /** Returns the current time in milliseconds. */
  readonly now: () => number
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<ControlLimits>
}

/** Listens on the control socket at `path` and handles commands. */
export function serveControl(path: string, options: ControlOptions): Promise<ControlSocket> {
  const limits = { ...controlLimits, ...options.limits }
  const context = { ...options, limits }
  return listenForControl(path, {
    ...limits,
    answer: (request, response) => void answer(response, requestIn(request, limits.requestBytesMax), context),
    // Older CLIs send a line of JSON instead of an HTTP request. They get the same response body.
    foreign: (socket, line) => void answer(socket, lineIn(line, limits.requestBytesMax), context),
  })
}

type Context = ControlOptions & { readonly limits: ControlLimits }
type Output = ServerResponse | Socket

/** Parses a `POST /COMMAND` request, whose JSON body holds the arguments. */
async function requestIn(request: IncomingMessage, bytesMax: number): Promise<ControlRequest> {
  const { url = '/' } = request
  return parseRequest({ ...JSON.parse(await readText(request, bytesMax)), command: url.slice(1) })
}

async function lineIn(line: Buffer, bytesMax: number): Promise<ControlRequest> {
  if (line.indexOf('\n') > bytesMax) throw new Error(`the control request exceeds the limit of ${bytesMax} bytes`)
  return parseRequest(JSON.parse(line.toString('utf8').split('\n', 1)[0] ?? ''))
}

async function answer(output: Output, asked: Promise<ControlRequest>, context: Context): Promise<void> {
  const { limits, logger } = context
  output.on('error', () => {
    // Ignore write errors: the CLI process may exit before it has read the response.
  })
  try {
    const request = await asked
    output.setTimeout(limits.streamMsMax, () => output.destroy())
    const { command } = request
    logger.info(
      { command, ...('tenant' in request && { tenant: request.tenant }) },
      'received a command on the control socket',
    )
    await carryOut(request, output, context)
    output.end()
  } catch (error) {
    if (isRefusal(error)) {
      const { name, code, message } = error
      if ('headersSent' in output && !output.headersSent) output.statusCode = 400
      const isStoreDamaged = error instanceof DamagedStoreError && !(error instanceof DamagedRecordError)
      output.end(lineOf({ error: { name, code, message, ...(isStoreDamaged && { isStoreDamaged }) } }))
      return
    }
    logger.warn({ failure: shownFailure(error) }, 'a request on the control socket failed')
    output.destroy()
  }
}

async function carryOut(request: ControlRequest, output: Output, context: Context): Promise<void> {
  const { store } = context
  switch (request.command) {
    case 'files':
      return send(output, { answer: (await filesPlace(store)) ?? null })
    case 'files.owner':
      return send(output, { answer: await filesOwner(store) })
    case 'files.listed':
      return await sendList(output, (from) => listedFiles(from, scopeOf(request)), context)
    case 'files.expected':
      return await sendList(output, (from) => expectedFiles(from, scopeOf(request)), context)
    case 'files.deletions':
      return await sendList(output, (from) => documentDeletions(from, scopeOf(request)), context)
    case 'webhooks.count':
      return send(output, { answer: [...(await countWebhooks(store))] })
    case 'webhooks.read':
      return send(output, { answer: await readWebhooks(store) })
    case 'missing-writes':
      return send(output, { answer: (await missingWrites(store)) ?? null })
    case 'identity':
      return send(output, { answer: await identityEntries(store, request.tenant, request.who) })
    case 'read':
      return await sendArchive(output, request, context)
    case 'verify':
      return await sendFindings(output, request, context)
    case 'compact':
      return await sendCompaction(output, request, context)
    default:
      return send(output, { answer: await runSettingsRequest(request, context) })
  }
}

function isRefusal(error: unknown): error is DataError | StoreError {
  return error instanceof DataError || error instanceof StoreError
}

/** Streams the archive with backpressure. A failure after the first bytes truncates the archive. */
async function sendArchive(output: Output, request: ReadRequest, context: Context): Promise<void> {
  const { store, service, now, limits } = context
  const { content, values, skipsDamaged } = request
  const damaged: DamagedRecord[] = []
  const onDamaged = (error: DamagedRecordError): void => {
    damaged.push(error.record)
    service[DAMAGE]?.noticed(error)
  }
  const scope = scopeOf(request)
  // Older CLIs, which never set `skipsDamaged`, do not expect progress lines before an archive.
  await structureOf(store)?.checkFiles?.(() => skipsDamaged && keepAlive(output))
  const nowMs = now()
  const items = readStore(patient(store, now, limits.readTurnMsMax), {
    scope,
    content,
    expiredMs: nowMs,
    onDamaged: skipsDamaged ? onDamaged : undefined,
    limits: { aheadDocumentsMax: limits.readAheadDocumentsMax, inFlightBytesMax: limits.readAheadBytesMax },
  })
  const header = { content, scope, storeId: store.identity.storeId, madeAt: new Date(nowMs).toISOString() }
  const damage = { records: damaged, store: await missingWritesNote(store) }
  const noted = content === 'everything' && scope.tenant === undefined ? withLeftOut(items, damage, nowMs) : items
  let begun = false
  try {
    for await (const chunk of encodeArchive(header, noted, values ? { show: documentShown } : {})) {
      if (!begun) send(output, { answer: {} })
      begun = true
      if (!output.write(chunk)) await taken(output)
      if (output.destroyed) return
    }
  } finally {
    // Terminate the archive even on failure, so that the error line is not mistaken for archive data.
    if (begun && skipsDamaged && !output.destroyed) output.write(Uint8Array.of(END_OF_ARCHIVE))
  }
  if (skipsDamaged) send(output, { answer: damaged })
}

/** Keeps the connection from timing out during long work. */
function keepAlive(output: Output): void {
  send(output, { progress: {} })
}

async function sendFindings(output: Output, request: VerifyRequest, context: Context): Promise<void> {
  const { store, service, now, limits } = context
  const stopping = new AbortController()
  output.once('close', () => stopping.abort())
  send(output, { progress: { documents: 0 } })
  await structureOf(store)?.checkFiles?.(() => keepAlive(output))
  const verified = await verifyStore(patient(store, now, limits.readTurnMsMax), {
    scope: scopeOf(request),
    extracts: request.extracts,
    repair: request.repairs ? async (key) => (await service[DAMAGE]?.acceptLoss(key)) === true : undefined,
    signal: stopping.signal,
    onProgress: (documents) => void (output.writableNeedDrain || send(output, { progress: { documents } })),
    async onFinding(finding) {
      send(output, { progress: { finding } })
      if (output.writableNeedDrain) await taken(output)
      // Notify the document service, which repairs what it can and asks devices for any missing data.
      if (!finding.isRepaired) service[DAMAGE]?.noticed(new DamagedRecordError(finding.record))
    },
  })
  send(output, { answer: verified })
}

async function sendList(
  output: Output,
  list: (store: Store) => AsyncIterable<object>,
  { store, now, limits }: Context,
): Promise<void> {
  send(output, { progress: {} })
  for await (const item of list(patient(store, now, limits.readTurnMsMax))) {
    send(output, { progress: { item } })
    if (output.writableNeedDrain) await taken(output)
    if (output.destroyed) return
  }
  send(output, { answer: {} })
}

/** Resolves when the output has drained or closed. */
function taken(output: Output): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      output.off('drain', done)
      output.off('close', done)
      resolve()
    }
    output.on('drain', done)
    output.on('close', done)
    if (output.destroyed) done()
  })
}

async function sendCompaction(output: Output, request: CompactRequest, { service }: Context): Promise<void> {
  const stopping = new AbortController()
  output.once('close', () => stopping.abort())
  const folded = await service.compact({
    scope: scopeOf(request),
    keepVersions: request.keepVersions,
    signal: stopping.signal,
    // Drop progress lines instead of buffering them if the client is not reading.
    onProgress: (progress) => void (output.writableNeedDrain || send(output, { progress })),
  })
  send(output, { answer: folded })
}

function send(output: Output, line: ControlAnswer): void {
  if (!output.destroyed) output.write(lineOf(line))
}

function lineOf(line: ControlAnswer): string {
  return `${JSON.stringify(line)}\n`
}
