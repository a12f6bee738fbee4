/** Bugs that are added to the hand-over and the collection of tombstones on purpose, one at a time. */
import type { HistoricalBug } from './historical-bugs.ts'

interface HandOverBug extends Omit<HistoricalBug, 'system' | 'history'> {
  /** The word with which a checker reports the bug. */
  readonly symptom: string
  /** Default: `hand-over`. */
  readonly scenario?: string
}

const placement = 'packages/sync/src/replication/placement'
const collection = 'packages/sync/src/replication/collection'

export const handOverBugs: readonly HandOverBug[] = [
  {
    name: 'stale confirmation',
    what: 'An owner confirms a document of which it has only an older state.',
    file: `${placement}/take-over.ts`,
    find: ' && covers(replica, entries)',
    replace: '',
    symptom: 'lost',
  },
  {
    name: 'forgotten deletion',
    what: 'Tombstones are dropped without being handed over (compare Riak KV #1850).',
    file: `${placement}/hand-over.ts`,
    find: 'offers.make(offered, done)',
    replace:
      'offers.make(offered.filter((s) => !s.tombstone.length), (c) => done([...c, ...offered.filter((s) => s.tombstone.length)]))',
    symptom: 'resurrected',
  },
  {
    name: 'returning actor',
    what: 'A node keeps its actor after dropping a document, and uses it again when the document returns.',
    file: `${placement}/hand-over.ts`,
    find: 'drops.recordsFor(layout, dropping)',
    replace: '[]',
    symptom: 'fork',
  },
  {
    name: 'abandoned hand-over',
    what: 'A node does not resume its hand-over after a restart (compare Riak Core #154).',
    file: `${placement}/placed-engine.ts`,
    find: 'this.#handOver.reset()',
    replace: "if (before.version !== '') this.#handOver.reset()",
    symptom: 'misplaced',
  },
  {
    name: 'credits left behind',
    what: 'A node drops a document in which it holds credits of a bounded counter.',
    file: `${placement}/hand-over.ts`,
    find: 'holdsCredits(replica.document)',
    replace: 'false',
    symptom: 'stranded',
    scenario: 'moves',
  },
  {
    name: 'watch left behind',
    what: 'A watch does not follow its document to other nodes.',
    file: `${placement}/placed-engine.ts`,
    find: 'this.#watches.reset()',
    replace: '',
    symptom: 'unnoticed',
  },
  {
    name: 'no fence',
    what: 'A node that has missed the removal of tombstones replicates again (compare `gc_grace_seconds` of Cassandra).',
    file: `${collection}/collection.ts`,
    find: 'isNew || epoch === this.#epochs.promised',
    replace: 'true',
    symptom: 'resurrected',
    scenario: 'collection',
  },
  {
    name: 'repeated dots',
    what: 'A document is created again with its former actor, and a leftover tombstone deletes it.',
    file: `${collection}/actors.ts`,
    find: 'epoch === 0 ?',
    replace: 'true ?',
    symptom: 'lost',
    scenario: 'collection',
  },
  {
    name: 'hasty write',
    what: 'A document is written again while its tombstone is being removed from the store.',
    file: `${collection}/collection.ts`,
    find: "output.type !== 'write' ||",
    replace: 'true ||',
    symptom: 'lost',
    scenario: 'collection',
  },
]
