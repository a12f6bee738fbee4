/**
 * Tracks how far the client has read a document's log on the server. A position is valid for one store, and only until
 * that store is restored from a backup, so it is kept separately from the document's version.
 */
import type { Position } from './remote-types.ts'

/** A placeholder id that matches no store. */
const NO_STORE = ''

export class LogPosition {
  #position: Position | undefined
  /** The position last returned by `tell`, which is stored with the document. */
  #told: Position | undefined
  /** True until the changes that the server lost have been restored. Disables resuming from a log position. */
  isLacking = false

  constructor(position: Position | undefined) {
    this.#position = position
    this.#told = position
  }

  get position(): Position | undefined {
    return this.#position
  }

  /** Returns the position to resume from. If it is not valid for this store, discards it and returns undefined. */
  at(storeId: string): Position | undefined {
    // A server reports a restore as a lower version, and none is lower than 0.
    if (this.#position?.storeId !== storeId || !this.#position.version || this.isLacking) this.#position = undefined
    return this.#position
  }

  forget(): void {
    this.#position = undefined
  }

  /** Returns true and sets `isLacking` if the store's log has become shorter, as after a restore from backup. */
  wentBack(storeId: string, version: number): boolean {
    if (this.isLacking || this.#position?.storeId !== storeId || version >= this.#position.version) return false
    this.isLacking = true
    return true
  }

  advance(storeId: string, incarnation: string, version: number): void {
    this.#position = { by: 'position', storeId: this.isLacking ? NO_STORE : storeId, incarnation, version }
  }

  /** Re-enables resuming from a log position, once the server has stored or refused the lost changes. */
  recovered(storeId: string): void {
    this.isLacking = false
    if (this.#position !== undefined) this.#position = { ...this.#position, storeId }
  }

  /** Returns the position for the caller to store, and remembers that it was reported. */
  tell(): Position | undefined {
    this.#told = this.#position
    return this.#position
  }

  /** Whether the last reported position has become invalid and a new one is available. */
  get isUntold(): boolean {
    const [told, now] = [this.#told, this.#position]
    if (now === undefined || now.storeId === NO_STORE) return false
    return told?.storeId !== now.storeId || told.version > now.version
  }
}
