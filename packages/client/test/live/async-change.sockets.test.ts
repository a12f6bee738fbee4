/** What an async function in `change` edits before its first `await`. */
import { defineSchema, lww } from '@joinery/core'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { newOrigin, type Origin } from './origin.ts'

const schema = defineSchema({ title: lww<string>(), done: lww<boolean>() })
let origin: Origin

beforeEach(() => {
  origin = newOrigin()
})
afterEach(() => origin.close())

it('is kept and shared, in the tab that leads and in one that follows', async () => {
  const docs = [origin.openTab().open('doc', schema), origin.openTab().open('doc', schema)]
  for (const doc of docs) await doc.ready
  void docs[0]?.change(async ({ title }) => title.set('Soup'))
  void docs[1]?.change(async ({ done }) => done.set(true))
  for (const doc of docs) await expect.poll(() => doc.toJSON()).toEqual({ title: 'Soup', done: true })
})
