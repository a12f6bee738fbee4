/** The public types that describe the changes of a local copy. */
import type { JsonValue, Patch } from '@joinery/core'
import type { RefusalCode } from '@joinery/sync'

/** Who made a change, when and why. */
export interface ChangeInfo {
  /** The verified author: `user:ID`, or `node:NAME` for a device with its own key. Undefined otherwise or offline. */
  readonly who: string | undefined
  /** The device's name, or the server's name for changes written over HTTP. */
  readonly node: string
  /** Milliseconds since 1970, according to the device's clock. */
  readonly madeAtMs: number
  /** The description that the author attached to the change, if any. */
  readonly message: string | undefined
  /** Set if the change is marked as restoring an earlier version. */
  readonly isRestore?: true
}

/** The event passed to `subscribe` listeners. */
export interface LiveDocEvent {
  /**
   * Where the change came from. `reset` means that the whole state was replaced, for example after loading or
   * discarding, and that `root` is a new object.
   */
  readonly origin: 'local' | 'remote' | 'reset'
  /** What changed, by path; empty for `reset`. */
  readonly patches: readonly Patch[]
  /** Who made the change and when. Absent if the event combines several changes, as a `reset` does. */
  readonly change?: ChangeInfo
}

/** A local edit that the server did not accept, with the reason. */
export interface RefusedEdit {
  /** Identifies the edit. Stable across restarts. */
  readonly id: string
  /**
   * Why the edit was refused; `behind` for an edit that was made on top of a refused one, `purged` for the edits of a
   * value that somebody has deleted permanently, and `unconverted` for edits of an earlier release that a migration
   * could not convert.
   */
  readonly code: RefusalCode | 'behind' | 'purged' | 'unconverted'
  /** A human-readable explanation of the refusal. */
  readonly message: string
  /** When the edit was made, in milliseconds since 1970, according to this device's clock. */
  readonly madeAtMs: number
  /** The changes that the edit made. */
  readonly patches: readonly Patch[]
  /**
   * The local `toJSON()` value of the whole document. Set only if the local copy was set aside because a server
   * restored from backup has a different document under this id.
   */
  readonly value?: JsonValue
}
