/** Access to earlier versions of documents, including named versions and checkpoints that survive compaction. */

import { type FieldSpecs, HybridClock, type JsonValue, SchemaDoc } from '@joinery/core'
import { ClientError, refuse } from '@joinery/http-client/common'
import {
  fetchVersion,
  type JsonObject,
  type VersionsRequest,
  versionsRequest,
  type WireRequest,
} from '@joinery/http-client/internal'
import { send as sendRequest } from '@joinery/http-client/internal/send'
import { contentCipherOf } from '../document/context.ts'
import { partsOfDocument } from '../document/parts.ts'
import type { OpenDoc } from '../document/types.ts'
import { withCredentials } from '../requests/with-credentials.ts'

/**
 * Returns a document's `toJSON()` value at an earlier version. To restore part of it, write that part in a new change.
 * Rejects with `CLIENT_OFFLINE`, or with `CLIENT_REFUSED` if the version is not kept or access is denied.
 * @param version from an entry of `doc.history()` or `listVersions()`.
 */
export async function readVersion<S extends FieldSpecs, J extends JsonValue>(
  doc: OpenDoc<S, J>,
  version: number,
): Promise<J> {
  checkVersion(version)
  const { context, schema, types } = partsOfDocument(doc).options
  const bytes = await fetchVersion(doc.id, version, (wire) => request(doc, wire))
  const plain = (await contentCipherOf(context, doc.id)?.snapshot(bytes)) ?? bytes
  // A dummy actor suffices, since this copy is never edited.
  const actor = { id: context.drawActorId(), clock: new HybridClock(() => 0) }
  return SchemaDoc.load(plain, { schema, actor, keepUnknownTypes: true, ...(types && { types }) }).toJSON() as J
}

/** A person or device that edited or named a version. */
export interface VersionAuthor {
  /** The verified author: `user:ID`, or `node:NAME` for a device with its own key. Otherwise absent. */
  readonly who?: string
  /** The name of the device. */
  readonly node: string
}

/** A version that a user has named, or a checkpoint: a snapshot that the server takes and thins out automatically. */
export interface KeptVersion {
  /** The version number, which `readVersion` accepts. */
  readonly version: number
  /** When the server stored the version, in milliseconds since 1970. */
  readonly storedAtMs: number
  /** For a checkpoint, the authors who edited the document since the previous checkpoint. */
  readonly authors: readonly VersionAuthor[]
  /** The version's name. Absent for an unnamed checkpoint. */
  readonly name?: string
  /** When the version was named, in milliseconds since 1970. */
  readonly namedAtMs?: number
  /** The user who named the version. Absent once that user's data has been erased. */
  readonly namedBy?: VersionAuthor
}

type WireVersion = Omit<KeptVersion, 'storedAtMs' | 'namedAtMs'> & { readonly time: string; readonly namedAt?: string }
/** The part of an open document that the functions for versions need. */
type Document = Pick<OpenDoc<FieldSpecs>, 'id' | 'status' | 'onStatus' | 'saved'>

/** Returns the named versions and checkpoints of a document, newest first. Rejects as `doc.history()` does. */
export async function listVersions(doc: Document): Promise<readonly KeptVersion[]> {
  try {
    const { versions } = await send<{ readonly versions: readonly WireVersion[] }>(doc, { method: 'GET' })
    return versions.map(fromWire)
  } catch (error) {
    // A document does not exist on the server until its first change arrives.
    if (error instanceof ClientError && error.problem?.code === 'NOT_FOUND') return []
    throw error
  }
}

/**
 * Names a version, which the server then keeps until it is deleted. Naming a version again renames it.
 * @param options.version defaults to the server's latest version, after waiting for local edits to be saved.
 * @param options.replace renames a version that somebody else has named. Without it, their name stays, and the call
 * rejects with `CLIENT_REFUSED` and the problem code `PRECONDITION_FAILED`. Rejects with `CLIENT_OFFLINE`, or with
 * `CLIENT_REFUSED` if the user lacks the `writer` role, a limit is exceeded, or the document has never been edited and
 * so does not exist on the server yet.
 */
export async function nameVersion(
  doc: Document,
  name: string,
  { version, replace }: { readonly version?: number; readonly replace?: boolean } = {},
): Promise<KeptVersion> {
  if (version !== undefined) checkVersion(version)
  else await savedWhileOnline(doc)
  const body = JSON.stringify({ name, version, replace })
  return send<WireVersion>(doc, { method: 'POST', body }).then(fromWire, refuseQuota)
}

/**
 * Saves local edits, and has the server restore the whole document to an earlier version. The result arrives as a
 * remote change. Rejects as `nameVersion` does, and for an encrypted document, which the server cannot read.
 */
export async function restoreVersion(
  doc: Document,
  version: number,
  { message }: { readonly message?: string } = {},
): Promise<void> {
  checkVersion(version)
  await savedWhileOnline(doc)
  const path = `/docs/${encodeURIComponent(doc.id)}/restore`
  await request(doc, { method: 'POST', path, body: JSON.stringify({ version, message }) }).catch(refuseQuota)
}

/** Reports an exceeded quota as a refusal: unlike queued edits, these requests are not retried. */
function refuseQuota(error: ClientError): never {
  const { message, problem } = error
  throw problem?.code === 'QUOTA_EXCEEDED' ? new ClientError('CLIENT_REFUSED', message, { problem }) : error
}

/** Like `doc.saved()`, but rejects when offline, since the request would then apply to later edits too. */
async function savedWhileOnline(doc: Document): Promise<void> {
  let stop: (() => void) | undefined
  await new Promise((resolve, reject) => {
    const check = (): void => {
      if (doc.status.connection !== 'offline') return
      reject(new ClientError('CLIENT_OFFLINE', 'cannot name or restore a version while offline'))
    }
    check()
    stop = doc.onStatus(check)
    doc.saved().then(resolve, reject)
  }).finally(() => stop?.())
}

/** Deletes a named version, if there is one. Rejects as `nameVersion` does. */
export async function deleteVersion(doc: Document, version: number): Promise<void> {
  checkVersion(version)
  await send(doc, { method: 'DELETE', query: `?version=${version}` })
}

function send<Answer>(doc: Document, wire: VersionsRequest): Promise<Answer> {
  return request(doc, versionsRequest(doc.id, wire)) as Promise<Answer>
}

function request(doc: Document, wire: WireRequest): Promise<JsonObject> {
  return withCredentials(partsOfDocument(doc).context, (options) => sendRequest(wire, options))
}

function fromWire({ version, time, authors, name, namedAt, namedBy }: WireVersion): KeptVersion {
  const naming = name !== undefined && { name, namedAtMs: Date.parse(namedAt as string), ...(namedBy && { namedBy }) }
  return { version, storedAtMs: Date.parse(time), authors, ...naming }
}

function checkVersion(version: number): void {
  if (!Number.isSafeInteger(version) || version < 1) refuse('CLIENT_ARGUMENT', 'a version must be a positive integer')
}
