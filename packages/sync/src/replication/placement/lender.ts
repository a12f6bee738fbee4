/** The owner's side of borrowing: sends documents to nodes that do not store them, and stores their changes. */
import type { CatchUp } from '../catch-up/catch-up.ts'
import type { DocumentReplica } from '../documents/replica.ts'
import { repairMessage } from '../messages/messages.ts'
import { contentOf, type Finder } from './finder.ts'
import { covers, isDeleted, whenStored } from './replicas.ts'
import type { Site } from './site.ts'
import { type BorrowRequest, borrow, type Loan, store } from './wire.ts'

export function serveBorrowers(site: Site, finder: Finder, catchUp: CatchUp): void {
  site.callee.serve(borrow, (from, request, respond) => {
    const shard = site.layout.shardOf(request.document)
    const standing = catchUp.standingOf(shard)
    if (!site.admits(from, shard) || standing === 'outdated') return respond()
    const lend = (loan: Omit<Loan, 'isBehind'> | undefined) =>
      respond(loan && { ...loan, isBehind: standing === 'best' })
    finder.find(request.document, (found) => {
      if (found?.exists) whenStored(site, found.key, (replica) => lend(replica && loanOf(replica, request)))
      else
        lend(
          found && { state: found.isStranded ? 'stranded' : 'absent', key: found.key, parts: [], silent: found.silent },
        )
    })
  })

  site.callee.serve(store, (from, { key, ended, parts }, respond) => {
    const shard = site.shardOf(key)
    const isAwaited = site.awaitedCredits.has(key.document, from)
    if (!isAwaited && (!site.owns(shard) || !site.admits(from, shard))) return respond()
    const message = { ...repairMessage([{ ...key, ended, parts }], false), cause: 'live' } as const
    site.parts.receiver.receive(from, message, (isStored) => {
      if (isStored && isAwaited) site.awaitedCredits.delete(key.document, from)
      if (isStored) respond('stored')
      else respond(!ended && isDeleted(site, key) ? 'deleted' : undefined)
    })
  })
}

function loanOf(replica: DocumentReplica, { incarnation, entries }: BorrowRequest): Omit<Loan, 'isBehind'> | undefined {
  const { key, histories, condition } = replica
  if (histories === undefined || condition === 'damaged') return undefined
  const isAhead = incarnation === key.incarnation && covers(replica, entries)
  const changes = isAhead
    ? histories.changesBeyond(new Map(entries.map(({ actor, counter }) => [actor, counter])))
    : undefined
  const parts = changes ?? contentOf(replica)?.parts
  return parts && { state: changes === undefined ? 'whole' : 'changes', key, parts, silent: [] }
}
