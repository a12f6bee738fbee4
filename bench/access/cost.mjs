/**
 * CPU time per edit, with rules and grants and without. Only the document service runs, on a store in memory: without
 * sockets and disks, the share of permissions is larger than in any real server.
 */
import { Doc, defineSchema, encodeBundle, pnCounter } from '../../packages/core/dist/index.js'
import { newActor } from '../../packages/core/dist/system.js'
import { createDocumentService } from '../../packages/server/dist/document-service.js'
import { openRuleBook } from '../../packages/server/dist/permissions/rule-book.js'
import { memoryStore } from '../../packages/storage/dist/memory.js'
import { percentile } from '../lib/statistics.mjs'

const schema = defineSchema({ edits: pnCounter() })
const backend = { tenant: 'bench', node: 'backend' }
const ben = { tenant: 'bench', node: 'phone', subject: 'user:ben', groups: ['design', 'berlin'] }
const RULES = 100
const GRANTS = 20

async function started(isGuarded) {
  const store = memoryStore()
  const rules = await openRuleBook({ store, random: (bytes) => new Uint8Array(bytes) })
  const service = createDocumentService({
    store,
    rules,
    actor: newActor('server'),
    newIncarnation: () => 'life',
    nowMs: Date.now,
  })
  await service.put(backend, 'plans/a', { type: 'doc', value: {} })
  if (isGuarded) {
    for (let i = 0; i < RULES; i += 1) {
      await rules.set('bench', { documents: `plans/${i}*`, who: `group:g${i}`, role: 'writer' })
    }
    const fields = { settings: 'owner' }
    await rules.set('bench', { documents: 'plans/*', who: 'group:design', role: 'writer', fields })
    for (let i = 0; i < GRANTS; i += 1)
      await service.access.set(backend, 'plans/a', { who: `user:u${i}`, role: 'reader' })
  }
  const from = { by: 'nothing' }
  const { document } = await service.live.open(backend, { id: 'plans/a', type: 'doc', actor: '', from })
  const doc = new Doc({ schema, actor: newActor('phone'), incarnation: 'life' })
  const principal = isGuarded ? ben : { ...backend, node: 'phone' }
  return async (edits) => {
    const payloads = Array.from({ length: edits }, () => encodeBundle([doc.change((root) => root.edits.increment(1))]))
    const began = process.cpuUsage()
    for (const payload of payloads) {
      const verdict = await document.submit({ principal, source: doc, type: 'doc', payload })
      if (verdict.refusal !== undefined) throw verdict.refusal
    }
    const { user, system } = process.cpuUsage(began)
    return (user + system) / edits
  }
}

export const cost = {
  name: 'cost',
  async run(quick) {
    const [open, guarded] = [await started(false), await started(true)]
    const rounds = quick ? 10 : 30
    const found = []
    // The first rounds compile the code.
    for (let i = -3; i < rounds; i += 1) {
      const pair =
        i % 2 === 0 ? [await open(1_000), await guarded(1_000)] : [await guarded(1_000), await open(1_000)].reverse()
      if (i >= 0) found.push(pair)
    }
    const median = (values) => percentile(values, 0.5)
    const added = median(found.map(([without, withRules]) => withRules / without - 1))
    const row = (metric, value, unit, more) => ({ metric, value, unit, runs: rounds, ...more })
    return [
      row('open', median(found.map(([without]) => without)), 'µs'),
      row('guarded', median(found.map(([, withRules]) => withRules)), 'µs'),
      row('added', 100 * added, '%', { atMost: 5 }),
    ]
  },
}
