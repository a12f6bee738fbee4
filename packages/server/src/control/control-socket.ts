/**
 * The control socket of a running server. Only one process can open an embedded store, so while the server runs, CLI
 * commands send their requests to it over a socket next to the store.
 */

import type { IncomingMessage, ServerResponse } from 'node:http'
import { type ControlSocket, listenForControl, readText } from '@joinery/control'
import { shownFailure } from '@joinery/http'
import { DataError } from '@joinery/storage/archive'
import { structureOf } from '@joinery/storage/internal'
import { type DamagedRecord, DamagedRecordError, DamagedStoreError, type Store, StoreError } from '@joinery/sync'
import type { Logger } from 'pino'
import type { Inspection, OnItem } from '../admin/admin.ts'
import { inspectStore } from '../admin/inspect-store.ts'
import type { DocumentService } from '../document-service.ts'
import { type EXPORTS, exportKeeperOf } from '../features/formats/export-keeper.ts'
import type { LimitAdmin } from '../features/quotas/types.ts'
import type { KeyRing } from '../keys.ts'
import { DAMAGE } from '../recovery/control.ts'
import { type ControlLimits, controlLimits } from './limits.ts'
import { patient } from './patient.ts'
import {
  type CompactRequest,
  type ControlAnswer,
  type ControlRequest,
  END_OF_ARCHIVE,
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
  readonly service: Pick<DocumentService, 'compact' | typeof DAMAGE | typeof EXPORTS>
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
  const { store, service, now } = options
  const admin = inspectStore({
    store: patient(store, now, limits.readTurnMsMax),
    nowMs: now,
    repairer: service[DAMAGE],
    readLimits: { aheadDocumentsMax: limits.readAheadDocumentsMax, inFlightBytesMax: limits.readAheadBytesMax },
  })
  const context = { ...options, limits, admin }
  return listenForControl(path, {
    ...limits,
    answer: (request, response) => void answer(response, requestIn(request, limits.requestBytesMax), context),
    answerUnversioned: (request, response) => void refuseOutdated(request, response, limits.requestBytesMax),
  })
}

type Context = ControlOptions & { readonly limits: ControlLimits; readonly admin: Inspection }

/** Loads the schemas on demand, so that the server starts without zod. */
async function parseRequest(json: unknown): Promise<ControlRequest> {
  return (await import('./parse-request.ts')).parseRequest(json)
}

/** Parses a `POST /COMMAND` request, whose JSON body holds the arguments. */
async function requestIn(request: IncomingMessage, bytesMax: number): Promise<ControlRequest> {
  const { url = '/' } = request
  return parseRequest({ ...JSON.parse(await readText(request, bytesMax)), command: url.slice(1) })
}

/** Tells a command of an earlier release to upgrade. It shows errors only once its probe has found a server. */
async function refuseOutdated(request: IncomingMessage, response: ServerResponse, bytesMax: number): Promise<void> {
  const body = await readText(request, bytesMax).catch(() => {
    // The request is refused whatever it contains.
  })
  const message = 'this command is older than the running server: upgrade Joinery'
  const isProbe = request.url === '/keys.list' && body === '{"tenant":""}'
  response.statusCode = isProbe ? 200 : 400
  response.end(lineOf(isProbe ? { answer: [] } : { error: { name: 'StoreError', code: 'STORE_LOCKED', message } }))
}

async function answer(output: ServerResponse, asked: Promise<ControlRequest>, context: Context): Promise<void> {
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
      if (!output.headersSent) output.statusCode = 400
      output.end(lineOf({ error: { name, code, message, ...damageIn(error) } }))
      return
    }
    logger.warn({ failure: shownFailure(error) }, 'a request on the control socket failed')
    output.destroy()
  }
}

async function carryOut(request: ControlRequest, output: ServerResponse, context: Context): Promise<void> {
  const { admin } = context
  switch (request.command) {
    case 'files':
      return send(output, { answer: (await admin.filesPlace()) ?? null })
    case 'files.owner':
      return send(output, { answer: await admin.filesOwner() })
    case 'files.listed':
      return await sendList(output, (onItem) => admin.listedFiles(scopeOf(request), onItem))
    case 'files.expected':
      return await sendList(output, (onItem) => admin.expectedFiles(scopeOf(request), onItem))
    case 'files.deletions':
      return await sendList(output, (onItem) => admin.documentDeletions(scopeOf(request), onItem))
    case 'webhooks.count':
      return send(output, { answer: await admin.countWebhooks().then((counts) => (counts ? [...counts] : null)) })
    case 'webhooks.read':
      return send(output, { answer: JSON.parse(await admin.webhooks()) })
    case 'missing-writes':
      return send(output, { answer: (await admin.missingWrites()) ?? null })
    case 'identity':
      return send(output, { answer: await admin.identity(request.tenant, request.who) })
    case 'read':
      return await sendArchive(output, request, context)
    case 'verify':
      return await sendFindings(output, request, context)
    case 'compact':
      return await sendCompaction(output, request, context)
    case 'versions.keep':
      return send(output, { answer: await exportKeeperOf(context.service).keep(request) })
    default:
      return send(output, { answer: await runSettingsRequest(request, context) })
  }
}

function damageIn(error: Error) {
  if (error instanceof DamagedRecordError) return { record: error.record }
  return error instanceof DamagedStoreError ? { isStoreDamaged: true } : {}
}

function isRefusal(error: unknown): error is DataError | StoreError {
  return error instanceof DataError || error instanceof StoreError
}

/** Streams the archive with backpressure. A failure after the first bytes truncates the archive. */
async function sendArchive(output: ServerResponse, request: ReadRequest, { store, admin }: Context): Promise<void> {
  const { content, values, skipsDamaged } = request
  const damaged: DamagedRecord[] = []
  const skipping = skipsDamaged && { onDamaged: (record: DamagedRecord) => void damaged.push(record) }
  await structureOf(store)?.checkFiles?.(() => keepAlive(output))
  let begun = false
  try {
    for await (const chunk of admin.read({ content, scope: scopeOf(request), values, ...skipping })) {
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
function keepAlive(output: ServerResponse): void {
  send(output, { progress: {} })
}

async function sendFindings(output: ServerResponse, request: VerifyRequest, { store, admin }: Context): Promise<void> {
  const stopping = new AbortController()
  output.once('close', () => stopping.abort())
  send(output, { progress: { documents: 0 } })
  await structureOf(store)?.checkFiles?.(() => keepAlive(output))
  const verified = await admin.verify({
    scope: scopeOf(request),
    extracts: request.extracts,
    repairs: request.repairs,
    signal: stopping.signal,
    onProgress: (documents) => void (output.writableNeedDrain || send(output, { progress: { documents } })),
    async onFinding(finding) {
      send(output, { progress: { finding } })
      if (output.writableNeedDrain) await taken(output)
    },
  })
  send(output, { answer: verified })
}

async function sendList(output: ServerResponse, list: (onItem: OnItem<object>) => Promise<unknown>): Promise<void> {
  keepAlive(output)
  await list(async (item) => {
    send(output, { progress: { item } })
    if (output.writableNeedDrain) await taken(output)
    if (output.destroyed) throw new DataError('DATA_INTERRUPTED', 'the command has disconnected')
  })
  send(output, { answer: {} })
}

/** Resolves when the output has drained or closed. */
function taken(output: ServerResponse): Promise<void> {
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

async function sendCompaction(output: ServerResponse, request: CompactRequest, { service }: Context): Promise<void> {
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

function send(output: ServerResponse, line: ControlAnswer): void {
  if (!output.destroyed) output.write(lineOf(line))
}

function lineOf(line: ControlAnswer): string {
  return `${JSON.stringify(line)}\n`
}
