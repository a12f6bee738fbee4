/** Who made the changes of a document, as the server said. */

import { type ChangeHeader, replicaOf } from '@joinery/core'
import { RESTORE_AUTHOR } from '@joinery/core/internal'
import type { AuthorName } from '@joinery/sync'
import type { ChangeInfo } from './document-types.ts'

/** As many as the server keeps. */
const NAMES_MAX = 1_000

export class ChangeAuthors {
  all: readonly AuthorName[] = []

  add(names: readonly AuthorName[]): void {
    this.all = [...this.all, ...names].slice(-NAMES_MAX)
  }

  describe({ author, actor, first, timeMicros, message }: ChangeHeader): ChangeInfo {
    let [who, from] = ['', 0]
    // What was missed is named late, so the names of an actor are in no order.
    for (const name of this.all) {
      if (name.actor === actor && name.first <= first && name.first >= from) [who, from] = [name.who, name.first]
    }
    return {
      who: who || undefined,
      node: replicaOf(actor),
      madeAtMs: Math.floor(timeMicros / 1000),
      message,
      ...(author === RESTORE_AUTHOR && { isRestore: true }),
    }
  }
}
