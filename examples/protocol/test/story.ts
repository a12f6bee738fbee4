/**
 * The example of both pages: a phone writes the first word of a list. Names and times are fixed, so that the bytes are
 * always the same.
 */
import type { TestServer } from '../../../packages/server/test/live/harness.ts'
import { TextClient } from '../client.mjs'

/** 2026-01-01. */
const TIME_MICROS = 1_767_225_600_000_000

export function deviceOf({ server }: TestServer, node: string): TextClient {
  return new TextClient({
    url: server.url.replace('http', 'ws'),
    tenant: 'home',
    node,
    document: 'list',
    actor: `${node}~${'A'.repeat(16)}`,
    nowMicros: () => TIME_MICROS,
    newIncarnation: () => 'life-1',
  })
}

export const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
