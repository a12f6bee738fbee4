/** Events of a document say who changed it. */
import { defineSchema, list } from '@joinery/core'
import { expect, test } from 'vitest'
import { startTeam } from '../../../server/test/live/team.ts'
import type { ChangeInfo, OpenDoc } from '../../src/index.ts'
import { startProxy } from '../support/proxy.ts'
import { newOrigin } from './origin.ts'
import { until } from './support.ts'

const schema = defineSchema({ cards: list<string>() })
type Doc = OpenDoc<typeof schema.fields>

/** What a document says of each change of others. */
function heard(doc: Doc): (ChangeInfo | undefined)[] {
  const all: (ChangeInfo | undefined)[] = []
  doc.subscribe(({ origin, change }) => origin === 'remote' && all.push(change))
  return all
}

test('live, over HTTP, and for what was missed', async () => {
  const at = await startTeam()
  const line = await startProxy(Number(new URL(at.url).port))
  const ann = at.client('ann').open('plan', schema)
  await ann.ready
  ann.change(({ cards }) => cards.push('first'))
  await ann.saved()
  const ben = at.client('ben', { url: line.url, limits: { connectRetryMsMin: 20, connectRetryMsMax: 100 } })
  const seen = ben.open('plan', schema)
  await seen.loaded
  const changes = heard(seen)
  ann.change(({ cards }) => cards.push('bread'), { message: 'for the picnic' })
  await until(() => changes.length === 1, 'the change')
  expect(changes[0]).toMatchObject({ who: 'user:ann', node: 'ann', message: 'for the picnic' })
  expect(Math.abs((changes[0]?.madeAtMs ?? 0) - Date.now())).toBeLessThan(60_000)

  for (const who of ['eve', 'backend']) {
    const ops = [{ path: ['cards'], of: 'rga', type: 'insert', index: 0, values: [who] }]
    expect((await at.call(who, 'POST', 'docs/plan/ops', { type: 'doc', ops })).status).toBe(200)
  }
  await until(() => changes.length === 3, 'both requests')
  expect(changes.slice(1).map((change) => change?.who)).toEqual(['user:eve', undefined])

  line.cut()
  await until(() => seen.status.connection === 'offline', 'offline')
  const dan = at.client('dan').open('plan', schema)
  await dan.loaded
  dan.change(({ cards }) => cards.push('tea'))
  await dan.saved()
  line.restore()
  await until(() => changes.length === 4, 'what was missed')
  expect(changes[3]?.who).toBe('user:dan')
  await line.close()
})

test('in every tab', async () => {
  const at = await startTeam()
  const origin = newOrigin(at.url)
  const open = async (): Promise<Doc> => {
    const doc = origin.openTab({ auth: 'ann', nodeId: 'ann' }).open('plan', schema)
    await doc.loaded
    return doc
  }
  const ben = at.client('ben').open('plan', schema)
  await ben.ready
  ben.change(({ cards }) => cards.push('first'))
  await ben.saved()
  const changes = [await open(), await open()].map(heard)
  ben.change(({ cards }) => cards.push('bread'))
  for (const each of changes) {
    await until(() => each.length === 1, 'the change')
    expect(each[0]?.who).toBe('user:ben')
  }
  const late = await open()
  const heardLate = heard(late)
  ben.change(({ cards }) => cards.push('milk'))
  await until(() => heardLate.length === 1, 'the next change')
  expect(heardLate[0]?.who).toBe('user:ben')
  await origin.close()
})
