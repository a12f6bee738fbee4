/** What the commands need from a format. */
import type { Doc } from '@joinery/core'
import type { FormatFlags } from './flags.ts'

/** The ways to write a parsed file into a document. */
export interface ImportPlan {
  /** What `items` are called. */
  readonly unit: string
  /** Returns the field's present content by key, to count the differences. */
  items(): Map<string, unknown>
  /** What the user may not expect of this import. */
  readonly warnings?: readonly string[]
  /** Writes the whole file, inside one change. */
  write(): void
  /** Splits `write` into steps that each fit into a change. */
  steps(): (() => void)[]
}

export type Importer = (doc: Doc, file: Uint8Array, flags: FormatFlags) => ImportPlan | Promise<ImportPlan>

/** Returns the text of a file. */
export type Exporter = (doc: Doc, flags: FormatFlags) => string | Promise<string>
