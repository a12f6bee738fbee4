/** Users who add and spend the credits of bounded counters, while their documents move. */
import { type BoundedCounter, boundedCounter, Doc } from '@joinery/core'
import { documentParts } from '@joinery/sync/replication'
import type { SeededRandom } from '../../random.ts'
import { pick } from '../faults.ts'
import type { PlacedCluster } from './placed-cluster.ts'
import { FIRST_INCARNATION, type PlacedSimNode, STOCK } from './placed-node.ts'
import { holdersOf } from './placement-checks.ts'

const documents = ['eu/1', 'data/1', 'data/2', 'shop/1', 'misc/1'].map((name) => name + STOCK)
const OPERATIONS = 30

const stockOf = (doc: Pick<Doc, 'field'>): BoundedCounter => doc.field('stock', boundedCounter())

export function planStock(cluster: PlacedCluster, random: SeededRandom, endMs: number): void {
  for (let i = 0; i < OPERATIONS; i += 1) {
    cluster.schedule.at(random.below(endMs), () => {
      if (cluster.serving.length > 0) trade(cluster, pick(random, cluster.serving), pick(random, documents))
    })
  }
}

/** A node that does not store the document holds no credits, and so always adds some. */
function trade(cluster: PlacedCluster, node: PlacedSimNode, document: string): void {
  const write = (doc: Pick<Doc, 'change' | 'field'>): Uint8Array | undefined =>
    doc.change(() => (stockOf(doc).rights() > 0 ? stockOf(doc).decrement(1) : stockOf(doc).increment(3)))
  cluster.request(node, { type: 'access', document, access: { kind: 'edit', write } }, () => {})
}

/** No credit is spent twice. Unless faults may have interrupted a transfer, the owners can spend all the others. */
export function* checkStock(cluster: PlacedCluster, mayStrand: boolean): Iterable<string> {
  for (const document of documents) {
    const counters = holdersOf(cluster, document).map((node) => {
      const parts = documentParts(node.disk.parts({ document, incarnation: FIRST_INCARNATION }))
      return stockOf(Doc.load(parts, { actor: node.actorIn(document) }))
    })
    const left = Number(counters[0]?.value ?? 0)
    const held = counters.reduce((sum, counter) => sum + counter.rights(), 0)
    if (held > left) yield `overspent: the owners of ${document} hold ${held} credits of ${left}`
    // A node that leaves passes on no credits in the documents without a rule.
    if (held < left && !mayStrand && !cluster.wasAbandoned(document))
      yield `stranded: the owners of ${document} hold ${held} credits of ${left}`
  }
}
