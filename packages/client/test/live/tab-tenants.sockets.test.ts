/** Tabs that share a storage work in different tenants. */
import { defineSchema, orSet } from '@joinery/core'
import { expect, it, onTestFinished } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { newOrigin } from './origin.ts'

const schema = defineSchema({ tags: orSet<string>() })

it('sends the edits of each to its own tenant, also after the first tab has closed', async () => {
  const at = await startPeople()
  const origin = newOrigin(at.url)
  onTestFinished(() => origin.close())
  const there = async (tenant: string) => (await at.call(`${tenant}:backend`, 'GET', 'docs/doc')).json.value?.tags
  const edit = async (tenant: string) => {
    const tab = origin.openTab({ tenant, auth: `${tenant}:anna` })
    const doc = tab.open('doc', schema)
    await doc.ready
    doc.change((root) => root.tags.add(tenant))
    await expect.poll(() => there(tenant)).toEqual([tenant])
    return { tab, doc }
  }
  const first = await edit('acme')
  const second = await edit('other')
  await first.tab.close()
  second.doc.change((root) => root.tags.add('then'))
  await second.doc.saved()
  expect([await there('acme'), (await there('other')).sort()]).toEqual([['acme'], ['other', 'then']])
})
