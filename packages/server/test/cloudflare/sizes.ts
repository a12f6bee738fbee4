/** Support for the tests of size limits. */
import { createHash } from 'node:crypto'
import type { LiveDoc } from '@joinery/client'
import { defineSchema, json, list, lww, orMap, richText, struct, text } from '@joinery/core'
import { expect } from 'vitest'
import { startTenants } from './tenants.ts'

export const schema = defineSchema({
  body: text(),
  values: orMap(),
  records: list(struct({ title: lww<string>(), done: lww<boolean>() })),
  data: json(),
  rich: richText(),
})
export type Open = LiveDoc<(typeof schema)['fields']>
export const PATIENT = { timeout: 150_000 }

/** Makes a change, and returns its refusal if there is one. */
export async function edit(doc: Open, change: (root: Open['root']) => unknown) {
  await doc.ready
  doc.change(change)
  await expect.poll(() => doc.status.pending === 0 || doc.status.refused > 0, { ...PATIENT, interval: 5 }).toBe(true)
  return doc.refused.list[0]
}

interface Body {
  readonly version: number
  readonly value: Record<string, unknown>
  readonly ops: readonly unknown[]
  readonly next?: number
  readonly detail?: string
}

export async function startTenant(acme: object = {}) {
  const tenants = await startTenants({ acme: { idleMs: 3_600_000, ...acme } })
  const request = async (method: string, path: string, body?: object) => {
    const response = await tenants.call(method, `acme/v1/${path}`, body)
    return { ...(JSON.parse((await response.text()) || '{}') as Body), status: response.status }
  }
  await request('GET', 'docs')
  let clients = 0
  return {
    ...tenants,
    request,
    open: (id: string): Open => tenants.client(`client${clients++}`).open(id, schema),
    operate: (id: string, op: object) => request('POST', `docs/${id}/ops?snapshot=false`, { type: 'doc', ops: [op] }),
    /** Clients hide a reset of the isolate by reconnecting, so tests check the log. */
    trouble: () => tenants.workerd.log().match(/.*(memory pressure|could not).*/gi) ?? [],
  }
}

/** Returns text that hardly deflates. */
const noise = (length: number) =>
  `x${createHash('shake128', { outputLength: length }).digest('base64')}`.slice(0, length)

export const insertion = (length: number) => ({
  path: ['body'],
  of: 'text',
  type: 'insert',
  index: 0,
  text: noise(length),
})
