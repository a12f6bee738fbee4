/** Applies changes one by one, to see what each does. */
import type { FieldSpecs, Patch, Path, SchemaDoc } from '@joinery/core'
import type { SettleTools } from './settle-tools.ts'

export interface Replay<S extends FieldSpecs> {
  readonly doc: SchemaDoc<S>
  /** Answers what a change changed; undefined where it names an author whose changes are missing. */
  apply(bytes: Uint8Array): readonly Patch[] | undefined
  /** From now on the document is an ordinary one. */
  end(): void
}

export function replayOn<S extends FieldSpecs>(doc: SchemaDoc<S>, { CoreError }: SettleTools): Replay<S> {
  let patches: readonly Patch[] = []
  const end = doc.subscribe((event) => {
    patches = event.patches
  })
  return {
    doc,
    end,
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

/** Indices in lists differ without the edits before. */
export function placeOf(path: Path): string {
  return JSON.stringify(path.map((step) => (typeof step === 'number' ? 0 : step)))
}

/** What an edit changed, without values and indices. */
export function effectOf(patches: readonly Patch[] | undefined): string | undefined {
  return patches?.map(({ type, path }) => type + placeOf(path)).join()
}

/** Names of the root fields that changes write. */
export function fieldsOf(changes: readonly { readonly bytes: Uint8Array }[], tools: SettleTools): Set<string> {
  return new Set(changes.flatMap(({ bytes }) => tools.writtenFields(tools.openChange(bytes)).map(({ name }) => name)))
}
