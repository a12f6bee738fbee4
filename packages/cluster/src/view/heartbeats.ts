/** Heartbeats: small, ephemeral messages in which nodes report liveness and resource usage. */
import { type ActorId, parseActorId } from '@joinery/core'
import type { NodeUsage } from '../model/types.ts'

export interface Heartbeat {
  /** Milliseconds since 1970, according to the sender's clock. */
  readonly atMs: number
  /** The actor that holds the credits of the sender. */
  readonly actor: ActorId
  /** A digest of all the sender's data. Equal on nodes with the same data. */
  readonly digest: string
  readonly usage: NodeUsage | undefined
}

/** The last instant that a `Date` can represent. */
const MS_MAX = 8.64e15

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/** Encodes a heartbeat as JSON: `{"at":…,"actor":"…","digest":"…","usage":[cpu,memory,disk]}`. */
export function encodeHeartbeat({ atMs, actor, digest, usage }: Heartbeat): Uint8Array {
  const parts = usage && [usage.cpu, usage.memory, usage.disk].map((part) => Math.round(part * 1000) / 1000)
  return encoder.encode(JSON.stringify({ at: Math.round(atMs), actor, digest, ...(parts && { usage: parts }) }))
}

/** Returns undefined for an unreadable heartbeat, such as one from another release. */
export function decodeHeartbeat(bytes: Uint8Array): Heartbeat | undefined {
  try {
    const { at, actor, digest, usage } = JSON.parse(decoder.decode(bytes)) as Record<string, unknown>
    if (typeof at !== 'number' || !(Math.abs(at) <= MS_MAX) || typeof actor !== 'string') return undefined
    if (typeof digest !== 'string' || !/^[0-9a-f]{16}$/.test(digest)) return undefined
    return { atMs: at, actor: parseActorId(actor), digest, usage: usageOf(usage) }
  } catch {
    // This presence data came from a non-cluster node or from a different release.
    return undefined
  }
}

function usageOf(sent: unknown): NodeUsage | undefined {
  if (!Array.isArray(sent)) return undefined
  const [cpu, memory, disk] = sent as unknown[]
  const isPart = (part: unknown): part is number => typeof part === 'number' && part >= 0 && part <= 1
  return isPart(cpu) && isPart(memory) && isPart(disk) ? { cpu, memory, disk } : undefined
}
