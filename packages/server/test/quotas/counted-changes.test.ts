/** Changes count as operations once, however often a client has to send them. */
import { randomBytes } from 'node:crypto'
import { Doc, defineSchema, encodeBundle, lww } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test } from 'vitest'
import { createDocumentService } from '../../src/document-service.ts'
import { openQuotas, type Quotas } from '../../src/features/quotas/open-quotas.ts'

test('what the server cannot take yet counts when it is sent again', async () => {
  const store = memoryStore()
  const quotas = await openQuotas({ store, random: randomBytes, nowMs: Date.now, onWarning() {} })
  let counted = 0
  const counting: Quotas = {
    ...quotas,
    spend(tenant, operations) {
      counted += operations
      return quotas.spend(tenant, operations)
    },
  }
  const service = createDocumentService({
    store,
    quotas: counting,
    actor: newActor('server'),
    newIncarnation: () => randomBytes(16).toString('base64url'),
    nowMs: Date.now,
    sessionLimits: { inboxChangesMax: 10 },
  })
  onTestFinished(() => service.drain())
  const principal = { tenant: 'acme', node: 'phone' }
  const actor = newActor('phone')
  const doc = new Doc({ schema: defineSchema({ count: lww<number>() }), actor, incarnation: 'life' })
  const changes = Array.from({ length: 25 }, (_, i) => doc.change(({ count }) => count.set(i)) as Uint8Array)
  const wanted = { id: 'plan', type: 'doc', actor: actor.id, from: { by: 'nothing' } } as const
  const { document } = await service.live.open(principal, wanted)
  const batch = { principal, source: {}, type: 'doc', mayRecover: false }
  for (let sent = 0; sent < changes.length;) {
    const { accepted } = await document.submit({ ...batch, payload: encodeBundle(changes.slice(sent)) })
    expect(accepted).toBeGreaterThan(0)
    sent += accepted
  }
  expect(counted).toBe(25)
})
