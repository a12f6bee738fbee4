/** Applies pending changes to another state of the document. */
import { CoreError, type FieldSpecs, leaveOutChanges, type Patch } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import type { LocalChange } from '../local/pending-changes.ts'

export function leaveOut(changes: readonly LocalChange[], leftOut: ReadonlySet<number>): Uint8Array[] {
  return leaveOutChanges(
    changes.map(({ bytes }) => bytes),
    (i) => leftOut.has(i),
  )
}

interface Replay {
  /** Applies a change and returns its patches, or undefined if it refers to an actor whose changes are missing. */
  apply(bytes: Uint8Array): readonly Patch[] | undefined
}

export function replayOn<S extends FieldSpecs>(doc: BareDoc<S>): Replay {
  let patches: readonly Patch[] = []
  doc.subscribe((event) => {
    patches = event.patches
  })
  return {
    apply(bytes) {
      patches = []
      try {
        doc.apply(bytes)
        return patches
      } catch (error) {
        if (error instanceof CoreError) return undefined
        throw error
      }
    },
  }
}
