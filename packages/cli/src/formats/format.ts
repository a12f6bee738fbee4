/** What the commands need from a format. */
import type { Doc } from '@joinery/core'
import type { ImportFile } from '@joinery/core/internal/formats'
import type { FormatFlags } from './flags.ts'

export type Importer = (doc: Doc, file: Uint8Array, flags: FormatFlags) => ImportFile | Promise<ImportFile>

/** Returns the text of a file. `version` is that of the document. */
export type Exporter = (doc: Doc, flags: FormatFlags, version: number) => string | Promise<string>
