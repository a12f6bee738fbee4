/** The guarantees of placement. Each check returns the violations that it finds. */
import { hadSeen, isPlacementKey, type PlacedOutput } from '@joinery/sync/placement'
import type { IncarnationKey } from '@joinery/sync/replication'
import { sameBytes } from '../checkers.ts'
import { nextIncarnation } from '../sim-node.ts'
import { brokenPromises, type SimDoc } from '../workload.ts'
import type { PlacedCluster } from './placed-cluster.ts'
import { FIRST_INCARNATION, type PlacedSimNode } from './placed-node.ts'
import { checkRosters } from './roster-checks.ts'
import type { PlacedOperation, Users } from './users.ts'

export function* checkOutput(node: PlacedSimNode, output: PlacedOutput): Iterable<string> {
  if (output.type === 'forked' || output.type === 'diverged' || output.type === 'renewed') {
    yield `fork: ${node.name} reported ${output.life.document} as ${output.type}`
  }
  if (output.type === 'write' && !isPlacementKey(output.write) && !node.mayWrite(output.write)) {
    yield `misplaced: ${node.name} in ${node.region} wrote ${output.write.document} against a rule that it knows`
  }
}

/** Checks that the nodes report no unfinished work, and that each document is on exactly its owners, and equal. */
export function* checkSettled(cluster: PlacedCluster): Iterable<string> {
  const { nodes } = cluster
  const version = nodes[0]?.placed?.status()?.version
  for (const node of nodes) {
    const status = node.placed?.status()
    if (status?.version !== version) yield `${node.name} and ${nodes[0]?.name} have different placements`
    if (status?.handOver.remaining) yield `${node.name} has not finished its hand-over`
    if (status?.receiving) yield `${node.name} is still receiving shards`
    if (status?.rules.some(({ unavailable }) => unavailable > 0)) yield `${node.name} reports unavailable shards`
    if (status?.nodes.some(({ isRetired, isUp }) => !isRetired && !isUp)) yield `${node.name} considers an owner dead`
    if (cluster.isBusy(node)) yield `${node.name} has not completed a request`
    if (node.engine?.status().unstoredBytes !== 0) yield `${node.name} has unstored changes`
  }
  yield* checkRosters(cluster)
  for (const document of cluster.documents) yield* checkCopies(cluster, document)
}

function* checkCopies(cluster: PlacedCluster, document: string): Iterable<string> {
  const holders = holdersOf(cluster, document)
  const first = holders[0] as PlacedSimNode
  const found = holders
    .map(({ name }) => name)
    .sort()
    .join()
  const owners = [...(first.placed?.ownersOf(document) ?? cluster.nodes.map(({ name }) => name))].sort().join()
  if (found !== owners) yield `misplaced: expected ${document} on ${owners}, found it on ${found}`
  const copies = copiesOf(cluster, first, document)
  if (holders.length !== copies) yield `expected ${copies} copies of ${document}, found ${holders.length}`
  for (const node of holders) {
    if (!node.mayStore(document)) yield `misplaced: ${document} remains on ${node.name} in ${node.region}`
    if (!keysOf(cluster, document).every((key) => sameBytes(contentOf(first, key), contentOf(node, key))))
      yield `${node.name} and ${first.name} did not converge on ${document}`
  }
}

/** The number of copies that the rules ask for, as far as there are nodes for them. */
function copiesOf({ nodes }: PlacedCluster, witness: PlacedSimNode, document: string): number {
  const copies = witness.ruleOf(document)?.copies
  if (copies === undefined) return nodes.length
  const retired = new Set(witness.placed?.status()?.nodes.flatMap(({ node, isRetired }) => (isRetired ? [node] : [])))
  return Math.min(copies, nodes.filter((node) => node.mayStore(document) && !retired.has(node.name)).length)
}

/** Checks the final documents against what their users were told. */
export function* checkPromises(cluster: PlacedCluster, { lasting, shortLived, operations }: Users): Iterable<string> {
  for (const key of lasting) yield* brokenPromises(key, currentOf(cluster, key.document), operations)
  for (const key of shortLived) {
    const tombstone = cluster.nodes.find((node) => node.hasEnded(key))?.disk.parts(key)[0]
    const { notes = '' } = (currentOf(cluster, key.document)?.toJSON() ?? {}) as { readonly notes?: string }
    const here = operations.filter(({ incarnation }) => incarnation === key)
    const deletion = here.find(({ kind }) => kind === 'end')?.state
    if (deletion === 'acknowledged' && tombstone === undefined)
      yield `${key.document}: resurrected: its tombstone is gone`
    if (deletion === 'refused' && tombstone !== undefined) yield `${key.document}: refused but deleted`
    for (const problem of checkNotes(here, notes, tombstone)) yield `${key.document}: ${problem}`
  }
}

/** A deletion removes what it had seen, unless a concurrent edit makes the whole document survive. */
function* checkNotes(
  operations: readonly PlacedOperation[],
  notes: string,
  tombstone: Uint8Array | undefined,
): Iterable<string> {
  const before = operations.filter(({ made }) => made?.incarnation === FIRST_INCARNATION)
  const deleted = before.filter(({ made }) => tombstone && made && hadSeen(tombstone, made.chain))
  for (const operation of operations.filter(({ kind }) => kind === 'note')) {
    const { value, state, node } = operation
    const count = notes.split(value).length - 1
    const isDeleted = deleted.includes(operation)
    if (count > 1) yield `doubled: ${value}`
    if (count > 0 && state === 'refused') yield `refused but present: ${value}`
    if (count > 0 && isDeleted && deleted.length === before.length) yield `resurrected: ${value}`
    if (count === 0 && !isDeleted && state === 'acknowledged') yield `lost: ${value}, which ${node} acknowledged`
  }
}

/** Lists and reads all documents through a node of a settled cluster. Violations are reported as the results arrive. */
export function checkReads(cluster: PlacedCluster, node: PlacedSimNode, fail: (what: string) => void): void {
  const readable: string[] = []
  for (const document of cluster.documents) {
    const expected = node.mayRead(document) ? currentOf(cluster, document)?.snapshot() : undefined
    if (expected !== undefined) readable.push(document)
    let found: Uint8Array | undefined
    const look = (doc: Pick<SimDoc, 'snapshot'>): void => {
      found = doc.snapshot()
    }
    cluster.request(node, { type: 'access', document, access: { kind: 'read', look } }, () => {
      if (!sameBytes(found, expected)) fail(`reading ${document} through ${node.name} gave a wrong result`)
    })
  }
  cluster.request(node, { type: 'list' }, (outcome) => {
    const listed = outcome.type === 'listed' ? [...outcome.documents, ...outcome.unanswered] : []
    if (listed.join() !== readable.join()) fail(`expected ${node.name} to list ${readable}, got ${listed}`)
  })
}

/** Returns the incarnations of a document that are on any disk, and all earlier ones. */
function keysOf({ nodes }: PlacedCluster, document: string): IncarnationKey[] {
  const stored = new Set(
    nodes.flatMap(({ disk }) =>
      disk.incarnations().flatMap((key) => (key.document === document ? key.incarnation : [])),
    ),
  )
  const keys: IncarnationKey[] = []
  for (let key = { document, incarnation: FIRST_INCARNATION }; stored.size > 0; key = nextIncarnation(key)) {
    keys.push(key)
    stored.delete(key.incarnation)
  }
  return keys
}

export function holdersOf({ nodes }: PlacedCluster, document: string): PlacedSimNode[] {
  return nodes.filter(({ disk }) => disk.incarnations().some((key) => key.document === document))
}

function contentOf(node: PlacedSimNode, key: IncarnationKey): Uint8Array | undefined {
  return node.hasEnded(key) ? node.disk.parts(key)[0] : node.stored(key)?.snapshot()
}

export function currentOf(cluster: PlacedCluster, document: string): SimDoc | undefined {
  const [holder] = holdersOf(cluster, document)
  const key = keysOf(cluster, document).find((each) => !holder?.hasEnded(each))
  return key && holder?.stored(key)
}
