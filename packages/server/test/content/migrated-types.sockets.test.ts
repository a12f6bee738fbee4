import { defineMigration, defineSchema, list, lww, richText, struct, text } from '@joinery/core'
import { expect, test } from 'vitest'
import { startPeople } from '../live/people.ts'
import { set } from './requests.ts'

test('a field has the type of its migration, even if no record has a value in it', async () => {
  const from = defineSchema({ shapes: list(struct({ label: lww<string>(), note: lww<string>() })) })
  const to = defineSchema({ shapes: list(struct({ label: text(), note: richText() })) })
  const at = await startPeople()
  const old = at.client('backend', { nodeId: 'old' }).open('board', from)
  await old.loaded
  old.change(({ shapes }) => shapes.push({ label: '' }))
  await old.saved()
  defineMigration({ name: 'labels', from, to }, () => {})
  const doc = at.client('backend', { nodeId: 'new' }).open('board', to)
  await doc.loaded
  const ops = [set(['shapes', doc.root.shapes.idAt(0)], { label: 'box', note: { markdown: 'Hi' } })]
  const { json } = await at.call('backend', 'POST', 'docs/board/ops', { type: 'doc', ops })
  expect(json.snapshot).toEqual({ shapes: [{ label: 'box', note: { text: 'Hi' } }] })
})
