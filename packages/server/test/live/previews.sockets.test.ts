/** A policy that looks at what a write would change: guests may comment, and leave the comments of others alone. */
import { defineSchema, lww, orMap, struct, text } from '@joinery/core'
import { expect, it } from 'vitest'
import type { PreviewedRequest, PreviewingPolicy, WritePreview } from '../../src/policy/policy.ts'
import { startPeople } from './people.ts'
import { startTeam } from './team.ts'

const schema = defineSchema({ title: lww<string>(), comments: orMap(struct({ author: lww<string>(), body: text() })) })

interface Page {
  readonly comments?: Readonly<Record<string, { readonly author?: string }>>
}

const guestsOnlyComment: PreviewingPolicy = async (request) => {
  const { subject } = request.principal
  if (request.action !== 'write' || !subject?.startsWith('user:guest')) return true
  const { before, patches } = await request.preview()
  for (const { path } of patches) {
    const [field, id] = path
    if (field !== 'comments') return 'guests can only comment'
    const known = (before as Page).comments?.[id as string]
    if (known !== undefined && known.author !== subject) return 'this comment is of somebody else'
  }
  return true
}

it('lets guests write, edit and delete their own comments only', async () => {
  const { client } = await startTeam({ policy: guestsOnlyComment })
  const [ann, guest] = [client('ann'), client('guest')].map((one) => one.open('page', schema))
  await Promise.all([ann!.ready, guest!.ready])
  ann!.change((root) => {
    root.title.set('Plan')
    const comment = root.comments.open('c1')
    comment.author.set('user:ann')
    comment.body.insert(0, 'First')
  })
  await ann!.saved()
  await expect.poll(() => guest!.root.title.value).toBe('Plan')
  // Each of these changes follows one that is not stored yet.
  guest!.change((root) => root.comments.open('c2').author.set('user:guest'))
  for (const letter of 'Nice') guest!.change(({ comments }) => comments.open('c2').body.insert(0, letter))
  await guest!.saved()
  expect(guest!.refused.list).toEqual([])
  guest!.change((root) => root.comments.remove('c2'))
  await guest!.saved()
  await expect.poll(() => ann!.root.comments.keys()).toEqual(['c1'])

  guest!.change((root) => root.comments.open('c1').body.insert(0, 'Not '))
  await expect
    .poll(() => guest!.refused.list.map(({ message }) => message))
    .toEqual(['this comment is of somebody else'])
  expect(ann!.root.comments.open('c1').body.toString()).toBe('First')
})

it('sees requests over HTTP as changes, too', async () => {
  const seen: WritePreview[] = []
  const policy = async (request: PreviewedRequest) => {
    if (request.action === 'write') seen.push(await request.preview())
    return true as const
  }
  const { call } = await startPeople({ policy })
  await call('ann', 'PUT', 'docs/list', { type: 'rga', value: ['a', 'b'] })
  const ops = [{ type: 'insert', index: 1, values: ['x'] }]
  expect(await call('ann', 'POST', 'docs/list/ops', { type: 'rga', ops })).toMatchObject({ status: 200 })
  expect(seen).toEqual([
    { before: [], patches: [{ type: 'insert', path: [], index: 0, value: ['a', 'b'] }] },
    { before: ['a', 'b'], patches: [{ type: 'insert', path: [], index: 1, value: ['x'] }] },
  ])
  // What is impossible is refused for that.
  const wrong = [{ type: 'insert', index: 9, values: ['x'] }]
  expect((await call('ann', 'POST', 'docs/list/ops', { type: 'rga', ops: wrong })).status).toBe(422)
})
