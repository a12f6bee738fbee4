/** Programs that watch documents from the start of a run, wherever those move. */
import type { PlacedCluster } from './placed-cluster.ts'
import type { PlacedSimNode } from './placed-node.ts'
import type { Users } from './users.ts'

const WATCHED = 5
/** Enough for a write to be stored, and for the renewal of a subscription if the notification is lost. */
const NOTICED_WITHIN_MS = 12_000

export function planWatches({ nodes }: PlacedCluster, { lasting }: Users): void {
  for (const node of nodes) for (const { document } of lasting.slice(0, WATCHED)) node.watch(document)
}

/** Changes the watched documents of a settled cluster. Each watcher that does not own one must be told. */
export function* checkWatches(cluster: PlacedCluster, users: Users): Iterable<string> {
  const { serving, schedule } = cluster
  const isRemote = (node: PlacedSimNode, document: string): boolean =>
    node.placed?.ownersOf(document)?.includes(node.name) === false && node.mayRead(document)
  const before = serving.flatMap((node) =>
    [...node.watched]
      .filter(([document]) => isRemote(node, document))
      .map(([document, events]) => ({ node, document, events })),
  )
  for (const key of users.lasting.slice(0, WATCHED)) {
    const writer = serving.find((node) => node.mayRead(key.document))
    if (writer !== undefined) users.perform('title', key, writer)
  }
  schedule.runUntil(schedule.nowMs + NOTICED_WITHIN_MS)
  for (const { node, document, events } of before) {
    if (node.watched.get(document) === events) yield `unnoticed: ${node.name} was not told that ${document} has changed`
  }
}
