/** What is cached of one feature. */
import type { Entries } from '../../revocable/features/entries.ts'
import { type Box, boundsOf } from './geometry/boxes.ts'
import type { Problem } from './geometry/problems.ts'
import type { Track } from './geometry/track.ts'
import type { StoredFeature } from './stored-feature.ts'
import type { Feature, FeatureConflict, Geometry } from './types.ts'

/** The keys of the features that maps have returned. */
export const featureKeys: WeakMap<object, string> = /* @__PURE__ */ new WeakMap()

export class Row {
  readonly key: string
  rank = 0
  isDeleted = false
  /** Present from the time that vertices are appended until the feature changes in another way. */
  track: Track | undefined = undefined
  // These are computed on first use.
  boxes: readonly Box[] | undefined = undefined
  problems: readonly Problem[] | undefined = undefined
  conflicts: readonly FeatureConflict[] | undefined = undefined
  #feature: Feature
  /** The track, while it has vertices that `#feature` lacks. */
  #grown: Track | undefined = undefined

  constructor(key: string, stored: StoredFeature) {
    this.key = key
    this.#feature = this.read(stored)
  }

  get id(): Feature['id'] {
    return this.#feature.id
  }

  get feature(): Feature {
    if (this.#grown === undefined) return this.#feature
    const geometry = this.#grown.applyTo(this.#feature.geometry as Geometry)
    const bbox = this.#feature.bbox && freeze(boundsOf([geometry]))
    return this.#show(Object.freeze({ ...this.#feature, ...(bbox && { bbox }), geometry }))
  }

  read(stored: StoredFeature): Feature {
    this.rank = stored.rank
    this.isDeleted = stored.isDeleted
    this.track = undefined
    this.#forgetDerived()
    return this.#show(freeze(stored.toJSON()))
  }

  /** Takes in changed entries that only append vertices. Returns false if the feature must be read again. */
  extend(entries: Entries, changed: ReadonlySet<string>): boolean {
    if (this.isDeleted || !this.track?.extend(entries, changed)) return false
    this.#grown = this.track
    this.#forgetDerived()
    return true
  }

  #show(feature: Feature): Feature {
    featureKeys.set(feature, this.key)
    this.#grown = undefined
    this.#feature = feature
    return feature
  }

  #forgetDerived(): void {
    this.boxes = undefined
    this.problems = undefined
    this.conflicts = undefined
  }
}

export function freeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value
  for (const member of Array.isArray(value) ? value : Object.values(value)) freeze(member)
  return Object.freeze(value)
}
