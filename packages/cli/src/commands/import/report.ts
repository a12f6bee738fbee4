/** Prints the losses and refusals of an import, then the schemas of its documents and the totals. */
import { formatPath } from '@joinery/core/internal'
import { type Content, extendShapes, type Roots, type Shape, schemaCodeOf, shapesOf } from '@joinery/import/internal'
import type { Environment } from '../../process/environment.ts'
import { printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'
import type { Outcome } from './import-document.ts'
import type { ImportFlags } from './import-flags.ts'

/** Documents that one schema can open. */
interface Group {
  readonly shapes: Map<string, Shape>
  readonly example: string
}

export class Report {
  readonly #flags: ImportFlags
  readonly #environment: Environment
  readonly #counts = { imported: 0, updated: 0, unchanged: 0, skipped: 0, refused: 0 }
  readonly #groups: Group[] = []
  readonly #unusedRoots: Set<unknown>

  constructor(flags: ImportFlags, roots: Roots, environment: Environment) {
    this.#flags = flags
    this.#environment = environment
    this.#unusedRoots = new Set(roots.keys())
  }

  get total(): number {
    return Object.values(this.#counts).reduce((sum, count) => sum + count)
  }

  get refused(): number {
    return this.#counts.refused
  }

  /** @param beforeLine called before each line is printed. */
  add(id: string, outcome: Outcome, beforeLine: () => void): void {
    const { status } = outcome
    this.#counts[status] += 1
    if ('content' in outcome) this.#addFields(id, outcome.content)
    const details = 'content' in outcome ? { losses: outcome.content.losses } : { reason: outcome.reason }
    const notes = notesOf(outcome).map((note) => printable(`${id}: ${note}`))
    for (const line of this.#flags.json ? [{ id, status, ...details }] : notes) {
      beforeLine()
      printLine(this.#environment.stdout, line)
    }
  }

  #addFields(id: string, { fields, losses }: Content): void {
    const shapes = shapesOf(fields)
    for (const name of [...shapes.keys(), ...losses.map(({ path }) => path[0])]) this.#unusedRoots.delete(name)
    if (shapes.size === 0 || this.#groups.some((group) => extendShapes(group.shapes, shapes))) return
    this.#groups.push({ shapes: new Map(shapes), example: id })
  }

  finish(): void {
    const { stdout, stderr } = this.#environment
    const { json, dryRun = false } = this.#flags
    const schemas = this.#groups.map(({ shapes, example }) => ({ example, code: schemaCodeOf(shapes) }))
    for (const name of this.#unusedRoots) printLine(stderr, `Warning: no converted document has the root "${name}".`)
    if (schemas.length > 1) {
      printLine(stderr, 'Warning: a root has different types in different documents. Use --root to choose one.')
    }
    if (json) return void printLine(stdout, { ...this.#counts, dryRun, schemas })
    for (const { example, code } of schemas) {
      printLine(
        stdout,
        `\nSchema for ${schemas.length > 1 ? `documents such as ${JSON.stringify(example)}` : 'all documents'}:\n${code}\n`,
      )
    }
    const counts = Object.entries(this.#counts).flatMap(([status, count]) => (count > 0 ? `${count} ${status}` : []))
    printLine(stdout, 'History, authors, undo steps and stored positions are not imported.')
    printLine(stdout, `${dryRun ? 'Dry run; nothing was written. The result would be: ' : ''}${counts.join(', ')}`)
  }
}

function notesOf(outcome: Outcome): string[] {
  if ('reason' in outcome) return [`${outcome.status}: ${outcome.reason}`]
  const losses = outcome.content.losses.map(({ path, message }) => `${formatPath(path)}: ${message}`)
  return outcome.content.fields.entries.size === 0 ? [...losses, 'the document is empty'] : losses
}
