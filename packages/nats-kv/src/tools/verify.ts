/** Compares the values and stamps of a bucket at two sites, key by key. */
import { createHash } from 'node:crypto'
import type { NatsConnection } from '@nats-io/transport-node'
import { metaBucket } from '../nats/names.ts'
import { entriesOf, openBucket } from './bucket-access.ts'

/** A key on which two sites disagree. */
export interface Difference {
  /** The key in the bucket. */
  readonly key: string
  /** Whether the values differ, or the timestamps that decide conflicts. */
  readonly kind: 'value' | 'stamp'
  /** The value at each site; undefined if the site does not have the key. */
  readonly a: string | undefined
  /** The value at the second site; undefined if that site does not have the key. */
  readonly b: string | undefined
}

/** The result of `verifySites`. */
export interface Verified {
  /** The number of keys that have a value at either site. */
  readonly keys: number
  /** The mismatches. Empty if the sites have converged. */
  readonly differences: readonly Difference[]
}

/** Longer values are truncated in the result. */
const SHOWN = 60

/** Compares the values and timestamps of a bucket at two sites, without changing either. */
export async function verifySites(a: NatsConnection, b: NatsConnection, bucket: string): Promise<Verified> {
  const [values, stamps] = [await compare(a, b, bucket, contentOf), await compare(a, b, metaBucket(bucket), stampOf)]
  return {
    keys: values.keys,
    differences: [
      ...values.differences.map((difference) => ({ ...difference, kind: 'value' as const })),
      ...stamps.differences.map((difference) => ({ ...difference, kind: 'stamp' as const })),
    ],
  }
}

interface Held {
  /** The string used for comparison: a value's hash or a normalized stamp. */
  readonly exact: string
  readonly shown: string
}

type Hold = (data: Uint8Array) => Held

const contentOf: Hold = (data) => ({
  exact: createHash('sha256').update(data).digest('base64'),
  shown: new TextDecoder().decode(data.subarray(0, SHOWN)),
})

/** Normalizes a stored stamp, so that the comparison ignores JSON formatting. */
const stampOf: Hold = (data) => {
  const text = new TextDecoder().decode(data)
  try {
    const { ts, node_id: node, deleted = false } = JSON.parse(text)
    const exact = `${ts} ${node}${deleted ? ' deleted' : ''}`
    return { exact, shown: exact }
  } catch {
    // A stamp that is not JSON is compared as text.
    return { exact: text, shown: text.slice(0, SHOWN) }
  }
}

async function compare(
  a: NatsConnection,
  b: NatsConnection,
  bucket: string,
  hold: Hold,
): Promise<{ readonly keys: number; readonly differences: readonly Omit<Difference, 'kind'>[] }> {
  const [ours, theirs] = await Promise.all([contentsOf(a, bucket, hold), contentsOf(b, bucket, hold)])
  const keys = new Set([...ours.keys(), ...theirs.keys()])
  const differing = [...keys].filter((key) => ours.get(key)?.exact !== theirs.get(key)?.exact).sort()
  const differences = differing.map((key) => ({ key, a: ours.get(key)?.shown, b: theirs.get(key)?.shown }))
  return { keys: keys.size, differences }
}

async function contentsOf(connection: NatsConnection, bucket: string, hold: Hold): Promise<ReadonlyMap<string, Held>> {
  const contents = new Map<string, Held>()
  for await (const { key, operation, value } of entriesOf(await openBucket(connection, bucket))) {
    if (operation === 'PUT') contents.set(key, hold(value))
  }
  return contents
}
