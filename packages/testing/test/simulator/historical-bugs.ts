/**
 * Bugs that other systems had, built in again one at a time: a replacement in one source, and the history that finds
 * it.
 */
import type { SimulationOptions } from '@joinery/testing'

export interface HistoricalBug {
  readonly name: string
  /** Who had it, and where that is told. */
  readonly system: string
  readonly what: string
  readonly file: string
  /** Occurs exactly once. */
  readonly find: string
  readonly replace: string
  readonly history: SimulationOptions
}

const replication = 'packages/sync/src/replication'

export const historicalBugs: readonly HistoricalBug[] = [
  {
    name: 'actor reuse',
    system: 'Riak KV #1094, #679',
    what: 'A node sends its changes before they are durable, loses them in a crash, and reuses their dots.',
    file: `${replication}/documents/write-queue.ts`,
    find: '    this.writeNext(replica)\n  }\n\n  /** Issues a replica',
    replace: '    this.#onDurable(replica, parts)\n    this.writeNext(replica)\n  }\n\n  /** Issues a replica',
    history: { seed: 1, scenario: 'crashes' },
  },
  {
    name: 'delta without context',
    system: 'Akka.NET PR #8220, Riak DT #99',
    what: 'A change is applied although its dependencies are missing.',
    file: 'packages/core/src/document/past.ts',
    find: 'return deps.find((dep) => this.reach(dep.actor) < dep.counter)',
    replace: 'return deps.find(() => false)',
    history: { seed: 3, scenario: 'partition' },
  },
  {
    name: 'garbage collection against a returning node',
    system: 'Cassandra gc_grace, Akka pruning',
    what: 'A node that was offline gets only the rest of a log that was folded meanwhile.',
    file: 'packages/core/src/document/history.ts',
    find: 'if (!includes(version, this.baseVersion)) return undefined',
    replace: '',
    history: { seed: 4, scenario: 'everything', limits: { foldBytesMin: 1 } },
  },
  {
    name: 'stuck partial buffer',
    system: 'Antidote #420, Corrosion PR #116',
    what: 'Changes that wait for their dependencies count as known, so nobody sends the dependencies.',
    file: `${replication}/documents/intake.ts`,
    find: '    this.#result.waiting = this.#blocked.filter((dots) => this.#replica.blocked.get(dots) !== undefined).length',
    replace: `    for (const [, { bytes }] of this.#replica.blocked.entries()) {
      const { header, check } = readChangeRecord(bytes)
      this.#replica.markDurable([{ actor: header.actor, counter: header.first + header.length - 1, check }])
    }`,
    history: { seed: 1, scenario: 'everything' },
  },
  {
    name: 'lost-message wedge',
    system: 'Automerge #702, #703',
    what: 'A node sends no further digest until the last one is answered, but the answer was lost.',
    file: `${replication}/anti-entropy/rounds.ts`,
    find: '    if (partner !== undefined) this.begin(partner)',
    replace: `    const self = this as { waits?: boolean }
    if (partner === undefined || self.waits) return
    self.waits = true
    this.equal = (message) => {
      self.waits = false
      Rounds.prototype.equal.call(this, message)
    }
    this.begin(partner)`,
    history: { seed: 4, scenario: 'partition', loss: 0.3 },
  },
  {
    name: 'delete and delete',
    system: 'Corrosion PR #352',
    what: 'Two nodes delete a document concurrently, and each keeps its own tombstone.',
    file: `${replication}/documents/tombstone.ts`,
    find: 'const first = isSmaller(nameOf(theirs), nameOf(mine)) ? theirs : mine',
    replace: 'const first = mine',
    history: { seed: 2, scenario: 'calm' },
  },
  {
    name: 'delete and write',
    system: 'Akka Distributed Data (`Delete`)',
    what: 'A deletion removes concurrent writes by others.',
    file: `${replication}/documents/peer-deletions.ts`,
    find: 'if (document !== undefined && hasUnseenEdits(document, tombstone)) {',
    replace: 'if (document === undefined && tombstone === undefined) {',
    history: { seed: 1, scenario: 'partition' },
  },
  {
    name: 'confirmation from before a restart',
    system: 'Joinery',
    what: 'Push numbers start from 1 after every start, so a late confirmation confirms another push.',
    file: `${replication}/gossip/pusher.ts`,
    find: '128 * context.options.random(2 ** 28)',
    replace: '0 * context.options.random(2 ** 28)',
    history: { seed: 5, scenario: 'restarts' },
  },
  {
    name: 'unsigned changes',
    system: 'CWE-347',
    what: 'A cluster with signed changes accepts a change without a signature.',
    file: `${replication}/forks/quarantine/signed-histories.ts`,
    find: "if (claim === undefined) return { is: 'refused', code: 'REPLICATION_UNSIGNED' }",
    replace: "if (claim === undefined) return { is: 'change', change }",
    history: { seed: 1, scenario: 'byzantine' },
  },
  {
    name: 'replay into another document',
    system: 'CWE-294',
    what: 'A signature does not include the document and is valid for all documents.',
    file: `${replication}/forks/quarantine/claim.ts`,
    find: '  writer.string(document)\n',
    replace: '',
    history: { seed: 1, scenario: 'byzantine' },
  },
  {
    name: 'equivocation',
    system: 'Kleppmann, Making CRDTs Byzantine fault tolerant (2022)',
    what: 'A node that receives a second history of an actor keeps the first and does not report the fork.',
    file: `${replication}/forks/quarantine/signed-histories.ts`,
    find: "if (conflict !== undefined) return { is: 'finding', finding: proofOf(actor, conflict, claim) }",
    replace: "if (conflict !== undefined) return { is: 'known' }",
    history: { seed: 2, scenario: 'byzantine' },
  },
]
