/** The values that were published for a document's fields, and that their devices have yet to confirm. */
import type { JsonValue } from '@joinery/core'
import { mqttLimits } from '../limits.ts'
import { digestOf } from './baseline.ts'

interface Command {
  readonly digest: string
  readonly sentMs: number
}

export class Commands {
  /** By field, in the order of their latest commands. */
  readonly #open = new Map<string, Command[]>()

  add(key: string, value: JsonValue): void {
    const commands = [...this.#current(key), { digest: digestOf(value), sentMs: performance.now() }]
    this.#open.delete(key)
    this.#open.set(key, commands)
    for (const oldest of this.#open.keys()) {
      if (this.#current(oldest).length > 0) break
      this.#open.delete(oldest)
    }
  }

  /** Returns whether a reported value confirms a command. Devices work in order, so that ends the earlier ones too. */
  confirm(key: string, value: JsonValue): boolean {
    const commands = this.#current(key)
    const at = commands.findIndex(({ digest }) => digest === digestOf(value))
    if (at >= 0) this.#open.set(key, commands.slice(at + 1))
    return at >= 0
  }

  /** Whether the device may not have received the field's latest command yet. */
  isAwaited(key: string): boolean {
    const latest = this.#open.get(key)?.at(-1)
    return latest !== undefined && performance.now() - latest.sentMs < mqttLimits.reportDelayMsMax
  }

  /** Whether the device may still confirm a command. */
  isOpen(key: string): boolean {
    return this.#current(key).length > 0
  }

  forget(key: string): void {
    this.#open.delete(key)
  }

  clear(): void {
    this.#open.clear()
  }

  #current(key: string): Command[] {
    const sinceMs = performance.now() - mqttLimits.confirmationMsMax
    return this.#open.get(key)?.filter(({ sentMs }) => sentMs > sinceMs) ?? []
  }
}
