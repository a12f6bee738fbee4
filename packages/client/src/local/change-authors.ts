/** The authors of a document's changes, as reported by the server. */

import { type ChangeHeader, replicaOf } from '@joinery/core'
import { RESTORE_AUTHOR } from '@joinery/core/internal'
import type { AuthorName } from '@joinery/sync'
import type { ChangeInfo } from './types.ts'

/** Maximum number of author names to keep. Matches the server's limit. */
const NAMES_MAX = 1_000

export class ChangeAuthors {
  all: readonly AuthorName[] = []

  add(names: readonly AuthorName[]): void {
    this.all = [...this.all, ...names].slice(-NAMES_MAX)
  }

  describe({ author, actor, first, timeMicros, message }: ChangeHeader): ChangeInfo {
    let [who, from] = ['', 0]
    // Scan all entries: they are unsorted, because the authors of changes that this device missed are reported late.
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
