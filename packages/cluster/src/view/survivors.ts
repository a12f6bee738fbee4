/** Restores the records whose update by this node has won over their removal, and the assignments of such machines. */
import type { SchemaDoc } from '@joinery/core'
import type { JoineryNode } from '@joinery/node'
import { hasOwnWrite, Rescues, restoreRow } from '@joinery/node/internal'
import { buriedMicros, MOVE } from '../homes/cargo.ts'
import { fieldKey } from '../model/field-keys.ts'
import { fieldsOf, type Records, type Removal, type Row } from './records.ts'

export class Survivors {
  readonly #node: JoineryNode
  readonly #rescues: Rescues
  // A machine and its assignment are in different documents, so their removals arrive in either order.
  /** The machines that have been restored while they still had an assignment. */
  readonly #restored = new Set<string>()
  /** The removed assignments of machines that are still there, with the creation time of the machine. */
  readonly #unassigned = new Map<string, readonly [assignment: Removal, createdAt: unknown]>()

  constructor(node: JoineryNode) {
    this.#node = node
    this.#rescues = new Rescues(node)
  }

  /** Call for each remote change of nodes or resources. Returns the records that this node restores. */
  keep(doc: SchemaDoc, removals: readonly Removal[]): Removal[] {
    const survivors = removals.filter((each) => isSurvivor(doc, each))
    // The record may have been removed again by the time of the edit.
    this.#restore(survivors, isSurvivor)
    return survivors
  }

  /** Call for each remote change of machines. */
  keepVms(doc: SchemaDoc, removals: readonly Removal[], assignments: Pick<Records, 'get'>): void {
    for (const { id } of removals) this.#restored.delete(id)
    for (const { id, row } of this.keep(doc, removals)) {
      const [assignment, createdAt] = this.#unassigned.get(id) ?? []
      if (assignments.get(id)?.node !== undefined) this.#restored.add(id)
      else if (assignment && createdAt === row.createdAt) this.#restore([assignment])
    }
    for (const { id } of removals) this.#unassigned.delete(id)
  }

  /** Call for each remote change of assignments. */
  keepAssignments(removals: readonly Removal[], vms: Pick<Records, 'get'>): void {
    for (const removal of removals) {
      const { id, row } = removal
      const [isRestored, vm] = [this.#restored.delete(id), vms.get(id)]
      if (vm === undefined || row.node === undefined) continue
      if (isRestored) this.#restore([{ ...removal, row: withoutHome(row) }])
      else this.#unassigned.set(id, [{ ...removal, row: withoutHome(row) }, vm.createdAt])
    }
  }

  #restore(removals: readonly Removal[], isDue: typeof isSurvivor = () => true): void {
    const edit = (doc: SchemaDoc, removal: Removal): void => {
      if (isDue(doc, removal)) restoreRows(doc, removal)
    }
    for (const each of removals) this.#rescues.start(() => this.#node.edit(each.document, (doc) => edit(doc, each)))
  }

  /** Resolves when the records that are being restored have been written. */
  async settled(): Promise<void> {
    await this.#rescues.settled()
  }

  async stop(): Promise<void> {
    await this.#rescues.stop()
  }
}

/** The removal of a machine leaves its home, which only moves may write. */
const withoutHome = ({ home: _, ...row }: Row): Row => row

function isSurvivor(doc: SchemaDoc, { id, row }: Removal): boolean {
  const map = fieldsOf(doc)
  const keys = Object.keys(row).map((field) => fieldKey(field, id))
  // The rows of a machine that has moved are in its new document, and late writes follow them.
  return !map.has(fieldKey(MOVE, id)) && hasOwnWrite(doc, map, keys)
}

function restoreRows(doc: SchemaDoc, { id, row }: Removal): void {
  const map = fieldsOf(doc)
  for (const [field, value] of Object.entries(row)) {
    restoreRow(map, [fieldKey(field, id), value], buriedMicros(map, { field, id }))
  }
}
