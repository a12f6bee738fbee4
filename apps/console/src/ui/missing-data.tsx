/** Says that the node lacks data, so that an empty page is not taken for an empty cluster. */
import type { MaybeIncomplete, RosterStatus } from '@joinery/node'
import type { ReactElement } from 'react'
import { useAnswer } from '../use-answer.ts'

const gaps: Readonly<Partial<Record<RosterStatus['state'], string>>> = {
  'catching-up': 'This node has not caught up since it started. It may lack recent changes.',
  'never-synced': 'This node has never synced with its cluster. It may lack any data.',
  'copies-lost': 'This node has lost its store and has not synced since. It may lack any data.',
  fenced: 'This node has missed a removal of tombstones and does not replicate. Its data may be outdated.',
}

interface Props {
  /** The path of the roster. */
  readonly path: string
  readonly version: number
  /** What the page's totals lack. */
  readonly incomplete?: MaybeIncomplete['incomplete'] | undefined
}

export function MissingData({ path, version, incomplete }: Props): ReactElement | null {
  const { value } = useAnswer<RosterStatus>(version > 0 ? path : undefined, version)
  const losses = (value?.nodes ?? []).filter(({ lostShards }) => lostShards > 0)
  const texts = [
    ...[(value && gaps[value.state]) ?? []].flat(),
    ...losses.map(({ node, lostShards }) => `Shards were lost with the former store of ${node} (${lostShards}).`),
    ...(incomplete && !incomplete.isLost ? [describeIncomplete(incomplete)] : []),
  ]
  if (texts.length === 0) return null
  return (
    <p className="card refused" role="alert">
      {texts.join(' ')}
    </p>
  )
}

function describeIncomplete({ shards, nodes }: NonNullable<Props['incomplete']>): string {
  const silent = nodes.length === 0 ? 'their owners' : nodes.join(', ')
  return `Lists and totals lack ${shards === 1 ? 'one shard' : `${shards} shards`}. There is no response from ${silent}.`
}
