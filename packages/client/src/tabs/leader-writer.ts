/** Persists this tab's changes by sending them to the document leader. */
import type { FieldSpecs } from '@joinery/core'
import type { LocalCopy, PersistenceDelegate } from '../local/local-copy.ts'
import { editIdOf, type LocalChange, nameOf } from '../local/pending-changes.ts'
import type { ParkedEdit } from '../local/records.ts'

export class LeaderWriter<S extends FieldSpecs> implements PersistenceDelegate {
  readonly #copy: LocalCopy<S>
  readonly #send: (changes: readonly Uint8Array[]) => void
  #unsent: Uint8Array[] = []
  /** Edits made on a state that has since been replaced, keyed by id. The document leader has yet to park them. */
  readonly #parked = new Map<string, { readonly edit: ParkedEdit; readonly change: LocalChange }>()
  #isGivenUp = false
  #wakeUp: (() => void)[] = []

  /** @param send receives the changes, batched per microtask. */
  constructor(copy: LocalCopy<S>, send: (changes: readonly Uint8Array[]) => void) {
    this.#copy = copy
    this.#send = send
  }

  /** Whether this tab can close without losing edits. */
  get isEmpty(): boolean {
    return this.#isGivenUp || this.#copy.undurable === 0
  }

  get parkedCount(): number {
    return this.#parked.size
  }

  get parked(): readonly ParkedEdit[] {
    return [...this.#parked.values()].map(({ edit }) => edit)
  }

  write({ bytes }: LocalChange): void {
    if (this.#unsent.length === 0) queueMicrotask(() => this.#send(this.#unsent.splice(0)))
    this.#unsent.push(bytes)
  }

  /** Queues pending edits for parking, because the state they belong to is about to be replaced. */
  park(edits: readonly ParkedEdit[]): void {
    const byId = new Map(edits.map((edit) => [edit.id, edit]))
    for (const change of this.#copy.state.pending) {
      const edit = byId.get(editIdOf(change))
      if (edit !== undefined) this.#parked.set(edit.id, { edit, change })
    }
  }

  /** Confirms writes by the document leader. `names` contains change names and ids of parked edits. */
  settle(names: readonly string[]): void {
    const written = new Set(names)
    const parked = names.flatMap((name) => this.#parked.get(name)?.change ?? [])
    for (const name of names) this.#parked.delete(name)
    const changes = this.#copy.state.pending.filter((change) => change.state === 'made' && written.has(nameOf(change)))
    this.#copy.confirm([...changes, ...parked])
    this.wake()
  }

  /** Stops waiting for the document leader to write the remaining changes. */
  giveUp(): void {
    this.#isGivenUp = true
    this.wake()
  }

  /** Re-evaluates the conditions of all pending `until` calls. */
  wake(): void {
    for (const run of this.#wakeUp.splice(0)) run()
  }

  /** Resolves once `holds` returns true. The condition is rechecked on every `wake()`. */
  async until(holds: () => boolean): Promise<void> {
    while (!holds()) await new Promise<void>((resolve) => this.#wakeUp.push(resolve))
  }
}
