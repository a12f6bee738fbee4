/**
 * Imports a file into a field, for the command and the server alike. An editable export is written to a branch at its
 * base, which the document merges like the edits of a device that was offline. Any other file edits the present.
 */
import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import type { Doc } from '../document/full-doc.ts'
import { CoreError } from '../errors.ts'
import { type Base, isAt } from './base.ts'
import type { Warning } from './warnings.ts'

/** A parsed file, and the field that it is meant for. */
export interface ImportFile {
  /** What `items` are called. */
  readonly unit: string
  /** Present if the file is an editable export of this field. */
  readonly base: Base | undefined
  /** Returns the field's content by key. */
  items(doc: Doc): Items
  /**
   * Validates the file and changes nothing.
   * @param seen the document to write to: a copy at the file's base or, failing that, `present` itself.
   */
  plan(seen: Doc, present: Doc): ImportPlan
}

export type Items = ReadonlyMap<string, JsonValue>

export interface ImportPlan {
  /** Writes the whole file, inside one change. */
  write(): void
  /** Splits `write` into steps that each fit into a change. */
  steps(): (() => void)[]
  /** Called once the document has merged the changes. */
  warnings(before: Items, after: Items): Warning[]
}

/** The document that an import edits. */
export interface Branch {
  readonly doc: Doc
  /** Makes a change, and merges it into the present document. */
  change(edit: () => void): Uint8Array | undefined
}

export type ImportReport = {
  readonly added: number
  readonly updated: number
  readonly deleted: number
  readonly changes: number
  /** The version from which the file was exported, if it is an editable export of this field. */
  readonly base: number | null
  readonly warnings: readonly Warning[]
}

/** Returns the earlier state to branch from, or undefined if the file applies to the present. */
export async function pastFor(
  { base }: ImportFile,
  present: Doc,
  load: (version: number) => Promise<Doc | undefined>,
): Promise<Doc | undefined> {
  const past = base && !isAt(present, base) ? await load(base.version) : undefined
  return base && past && isAt(past, base) ? past : undefined
}

/** Yields the changes of an import: a single, atomic one if it fits. Store them only once all have been made. */
export function* runImport(file: ImportFile, present: Doc, branch?: Branch): Generator<Uint8Array, ImportReport> {
  const before = file.items(present)
  const plan = file.plan(branch?.doc ?? present, present)
  let changes = 0
  for (const change of changesOf(plan, branch ?? present)) {
    if (change === undefined) continue
    changes += 1
    yield change
  }
  const after = file.items(present)
  const kept = [...after].filter(([key]) => before.has(key))
  return {
    added: after.size - kept.length,
    updated: kept.filter(([key, item]) => !isSameJson(before.get(key), item)).length,
    deleted: before.size - kept.length,
    changes,
    base: file.base?.version ?? null,
    warnings: plan.warnings(before, after),
  }
}

function* changesOf(plan: ImportPlan, target: Pick<Branch, 'change'>): Generator<Uint8Array | undefined> {
  try {
    yield target.change(plan.write)
  } catch (error) {
    if (!(error instanceof CoreError) || error.code !== 'CORE_LIMIT_EXCEEDED') throw error
    for (const step of plan.steps()) yield target.change(step)
  }
}
