/** Writes a file into a field, as a request with one operation. */
import { Doc } from '@joinery/core'
import { withBudget } from '@joinery/core/internal'
import {
  type Format,
  type ImportFile,
  type ImportReport,
  pastFor,
  runImport,
  writableName,
} from '@joinery/core/internal/formats'
import { newActor } from '@joinery/core/system'
import type { NewEntry } from '@joinery/sync'
import type { FeatureOpsRequest } from '../../api/content.ts'
import { entryAttributes, optionsOf } from '../../api/entries.ts'
import type { BaseService } from '../../base-service.ts'
import { ServerError } from '../../errors.ts'
import type { Caller, DocumentState, OpsRequest } from '../../types.ts'
import { VersionError } from '../../version-errors.ts'
import { importBranch } from './branch.ts'
import type { ImportOperation } from './export-keeper.ts'

export interface ImportRequest extends Pick<OpsRequest, 'precondition' | 'message'> {
  readonly format: Format<unknown>
  readonly field?: string | undefined
  readonly dryRun?: boolean | undefined
  /** Reads the file for a document. It is called several times, with several documents. */
  readonly open: (doc: Doc) => ImportFile | Promise<ImportFile>
}

export interface ImportAnswer {
  /** Undefined after a dry run on a document that does not exist. */
  readonly state: DocumentState | undefined
  readonly report: ImportReport
}

const REHEARSAL = 'rehearsal'

export async function importFile(
  service: BaseService,
  caller: Caller,
  id: string,
  request: ImportRequest,
): Promise<ImportAnswer> {
  const { format, open, precondition, message } = request
  const { doc: copy, state } = await readCopy(service, caller, id)
  // The field and the base are needed before the write: for the policy, and to load the base without the lock.
  const field = writableName(copy, format, request.field)
  const budget = service.newBudget?.()
  const file = await withBudget(budget, () => open(copy))
  const earlier = await pastFor(file, copy, (version) => readVersion(service, caller, id, version))
  if (request.dryRun) {
    precondition?.(state)
    const rehearse = () => finish(runImport(file, copy, earlier && importBranch(copy, earlier)), () => {})
    return { state, report: withBudget(budget, rehearse) }
  }
  const op: ImportOperation = { type: 'import', path: [field], format: format.name }
  let report: ImportReport | undefined
  const prepare: FeatureOpsRequest['prepare'] = async ({ doc }) => {
    const current = doc.incarnation === copy.incarnation ? file : await open(doc)
    // The copy is the base if the document has changed only since it was read.
    const past = await pastFor(current, doc, async () => earlier ?? copy)
    return (moment) => {
      const options = optionsOf(moment)
      const branch = past
        ? importBranch(doc, past, options)
        : { doc, change: (edit: () => void) => doc.change(edit, options) }
      const entries: NewEntry[] = []
      const attributes = entryAttributes(caller, op, moment)
      report = finish(runImport(current, doc, branch), (change) => entries.push({ change, attributes }))
      return { entries, createdIds: [] }
    }
  }
  const write: FeatureOpsRequest = {
    type: 'doc',
    since: { version: 0 },
    ops: [op],
    withoutSnapshot: true,
    precondition,
    message,
    prepare,
    budget,
  }
  const { storeId, incarnation, version, type } = await service.ops(caller, id, write)
  return { state: { id, type, storeId, incarnation, version }, report: report as ImportReport }
}

function finish(run: Generator<Uint8Array, ImportReport>, keep: (change: Uint8Array) => void): ImportReport {
  for (let step = run.next(); ; step = run.next()) {
    if (step.done) return step.value
    keep(step.value)
  }
}

/** Reads a document that the request may edit. */
async function read(service: BaseService, caller: Caller, id: string, version?: number) {
  let copy: Doc | undefined
  const render = async (doc: Doc): Promise<null> => {
    copy = Doc.load(doc.snapshot(), { actor: newActor(REHEARSAL) })
    return null
  }
  const { value: _, ...state } = await service.get(caller, id, { version, render })
  return { doc: copy as Doc, state }
}

/** Returns an empty document if there is none. */
async function readCopy(service: BaseService, caller: Caller, id: string) {
  try {
    return await read(service, caller, id)
  } catch (error) {
    if (!(error instanceof ServerError) || error.code !== 'NOT_FOUND') throw error
    return { doc: new Doc({ actor: newActor(REHEARSAL), incarnation: REHEARSAL }), state: undefined }
  }
}

/** Returns undefined if the version is not kept. */
async function readVersion(service: BaseService, caller: Caller, id: string, version: number) {
  try {
    return (await read(service, caller, id, version)).doc
  } catch (error) {
    if (error instanceof VersionError) return undefined
    throw error
  }
}
