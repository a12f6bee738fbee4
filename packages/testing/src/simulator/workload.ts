/**
 * The operations of simulated users and their outcomes. Each operation is recognisable in the final documents, so lost,
 * resurrected and duplicated writes can be detected without any knowledge of replication.
 */
import type { Doc } from '@joinery/core'
import type { IncarnationKey } from '@joinery/sync/replication'
import type { SeededRandom } from '../random.ts'
import type { SimNode } from './sim-node.ts'
import type { SimFields } from './workload-schema.ts'

export type OperationKind = 'add' | 'remove' | 'vote' | 'title' | 'note' | 'end'

export interface SimOperation {
  readonly ticket: number
  readonly incarnation: IncarnationKey
  readonly kind: OperationKind
  readonly node: string
  /** A unique element, title or note. For a removal, the element that was removed. */
  value: string
  votes: number
  /** `acknowledged`: durable. `sent`: the outcome is unknown. `refused`: not done. */
  state: 'sent' | 'acknowledged' | 'refused'
}

export type SimDoc = Doc<SimFields>
export const kinds: readonly OperationKind[] = ['add', 'add', 'add', 'remove', 'vote', 'title', 'note']

export class Workload {
  readonly operations: SimOperation[] = []
  readonly #random: SeededRandom
  readonly #incarnations: readonly IncarnationKey[]
  /** A document that is deleted during the run. */
  readonly shortLived: IncarnationKey = { document: 'short', incarnation: 'life-1' }
  /** The values in `shortLived` that a node had seen when it deleted the document. */
  readonly seenAtEnd: Set<string> = new Set()

  constructor(random: SeededRandom, documents: number) {
    this.#random = random
    this.#incarnations = Array.from({ length: documents }, (_, i) => ({ document: `doc-${i}`, incarnation: 'life-1' }))
  }

  /** Writes to the document that is going to be deleted. */
  performBeforeEnd(node: SimNode): void {
    this.#perform(node, 'add', this.shortLived)
  }

  /** Several nodes write to the short-lived document and delete it, without waiting for each other. */
  performEnds(nodes: readonly SimNode[]): void {
    for (const node of nodes) {
      this.#perform(node, 'add', this.shortLived)
      const seen = node.engine?.document(this.shortLived)?.toJSON() as { items?: string[] } | undefined
      for (const value of seen?.items ?? []) this.seenAtEnd.add(value)
      this.#perform(node, 'end', this.shortLived)
    }
  }

  get incarnations(): readonly IncarnationKey[] {
    return this.#incarnations
  }

  /** Performs a random operation at a node. */
  perform(node: SimNode): void {
    const random = this.#random
    const kind = kinds[random.below(kinds.length)] as OperationKind
    this.#perform(node, kind, this.#incarnations[random.below(this.#incarnations.length)] as IncarnationKey)
  }

  #perform(node: SimNode, kind: OperationKind, incarnation: IncarnationKey): void {
    const random = this.#random
    const ticket = this.operations.length + 1
    const operation: SimOperation = {
      ticket,
      incarnation,
      kind,
      node: node.name,
      value: `<${ticket}>`,
      votes: kind === 'vote' ? 1 + random.below(4) * (random.below(2) === 0 ? 1 : -1) || 1 : 0,
      state: 'sent',
    }
    this.operations.push(operation)
    if (kind === 'end') node.handle({ type: 'end', life: incarnation, ticket })
    else
      node.handle({
        type: 'edit',
        life: incarnation,
        ticket,
        write: (document) => applyOperation(document as SimDoc, operation, random),
      })
  }

  acknowledged(ticket: number): void {
    const operation = this.operations[ticket - 1]
    if (operation !== undefined) operation.state = 'acknowledged'
  }

  /** Downgrades a node's acknowledged operations to `sent`, so that they are allowed to be lost. */
  forget(node: SimNode): void {
    for (const operation of this.operations) {
      if (operation.node === node.name && operation.state === 'acknowledged') operation.state = 'sent'
    }
  }

  refused(ticket: number): void {
    const operation = this.operations[ticket - 1]
    if (operation !== undefined) operation.state = 'refused'
  }
}

/** Makes the change for an operation. */
export function applyOperation(
  document: SimDoc,
  operation: SimOperation,
  random: SeededRandom,
): Uint8Array | undefined {
  const { kind, value, votes } = operation
  return document.change(({ items, votes: tally, title, notes }) => {
    switch (kind) {
      case 'add':
        items.add(value)
        break
      case 'remove': {
        const present = [...items.values()].sort()
        operation.value = present[random.below(Math.max(1, present.length))] ?? ''
        if (operation.value !== '') items.remove(operation.value)
        break
      }
      case 'vote':
        if (votes >= 0) tally.increment(votes)
        else tally.decrement(-votes)
        break
      case 'title':
        title.set(value)
        break
      case 'note':
        notes.insert(random.below(2) === 0 ? 0 : notes.length, value)
        break
      case 'end':
        break
    }
  })
}

/** Returns the guarantees that a document's final state violates. */
export function brokenPromises(
  incarnation: IncarnationKey,
  document: SimDoc | undefined,
  operations: readonly SimOperation[],
): string[] {
  const here = operations.filter((operation) => operation.incarnation === incarnation)
  const {
    items = [],
    votes = 0,
    title,
    notes = '',
  } = (document?.toJSON() ?? {}) as {
    items?: string[]
    votes?: number
    title?: string
    notes?: string
  }
  const present = new Set(items)
  const problems: string[] = []
  const complain = (what: string): void => {
    problems.push(`${incarnation.document}: ${what}`)
  }
  const removed = new Map<string, SimOperation['state']>()
  for (const { kind, value, state } of here) {
    if (kind === 'remove' && value !== '' && (state === 'acknowledged' || !removed.has(value)))
      removed.set(value, state)
  }
  for (const { kind, value, state, node } of here) {
    if (
      kind === 'add' &&
      state === 'acknowledged' &&
      !present.has(value) &&
      (removed.get(value) ?? 'refused') === 'refused'
    ) {
      complain(`lost: ${value}, which ${node} added and acknowledged`)
    }
    if (kind === 'add' && present.has(value) && removed.get(value) === 'acknowledged') complain(`resurrected: ${value}`)
    if (kind === 'add' && present.has(value) && state === 'refused') complain(`refused but present: ${value}`)
    if (kind === 'note' && state === 'acknowledged' && !notes.includes(value)) complain(`lost: the note ${value}`)
  }
  const sum = (states: readonly string[], sign: number): number =>
    here.reduce((total, { votes: by, state }) => (states.includes(state) && by * sign > 0 ? total + by : total), 0)
  const least = sum(['acknowledged', 'sent'], -1) + sum(['acknowledged'], 1)
  const most = sum(['acknowledged', 'sent'], 1) + sum(['acknowledged'], -1)
  if (votes < least || votes > most) complain(`expected between ${least} and ${most} votes, got ${votes}`)
  const titles = here.filter(({ kind, state }) => kind === 'title' && state === 'acknowledged')
  if (titles.length > 0 && title === undefined) complain('lost: every title')
  return problems
}
