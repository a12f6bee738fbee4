import { defineSchema, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { openSocket } from '../../../server/test/live/harness.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import type { ClientOptions, OpenDoc } from '../../src/index.ts'
import { grantRole, revokeRole } from '../../src/sharing.ts'
import { upToDate } from '../../src/up-to-date.ts'

const schema = defineSchema({ title: text() })

async function append(doc: OpenDoc<typeof schema.fields>, words: string): Promise<void> {
  await doc.loaded
  doc.change(({ title }) => title.insert(title.length, words))
  await doc.saved()
}

/** Client options that can hold back the frames from the server, and that record the HTTP responses. */
function slowLine() {
  let held: (() => void)[] | undefined
  const answered: string[] = []
  const options: Partial<ClientOptions> = {
    openSocket: (...args) => {
      const socket = openSocket(...args)
      const emitter = socket as unknown as { emit(name: string, ...values: unknown[]): unknown }
      const emit = emitter.emit.bind(emitter)
      emitter.emit = (name, ...values) =>
        name === 'message' && held ? held.push(() => emit(name, ...values)) : emit(name, ...values)
      return socket
    },
    async fetch(url, init) {
      const answer = await fetch(url, init)
      const body = await answer.text()
      answered.push(new URL(url).search || 'head')
      return { status: answer.status, headers: answer.headers, text: async () => body }
    },
  }
  const hold = (): void => {
    held = []
  }
  const release = (): void => {
    const frames = held ?? []
    held = undefined
    for (const deliver of frames) deliver()
  }
  return { options, answered, hold, release }
}

async function start() {
  const at = await startPeople()
  const [ann, line] = [at.client('ann'), slowLine()]
  const [theirs, ben] = [ann.open('plan', schema), at.client('ben', line.options)]
  await append(theirs, 'one')
  await grantRole(ann, 'plan', 'user:ben', 'writer')
  const doc = ben.open('plan', schema)
  await doc.loaded
  /** Calls `upToDate`, and returns once it has nothing to wait for but the held frames. */
  async function startWaiting(signal?: AbortSignal) {
    const shown = upToDate(doc, { signal }).then(() => doc.toJSON().title)
    await Promise.race([shown, expect.poll(() => line.answered).toContain('?bytes=true')])
    return { shown }
  }
  return { at, ann, theirs, line, doc, startWaiting }
}

test('a stored copy is brought up to date', async () => {
  const { at, theirs } = await start()
  await at.call('ann', 'PUT', 'docs/plan/access/user:cy', { role: 'reader' })
  const medium = memoryMedium()
  const first = at.client('cy', { storage: memoryStore({ medium }) })
  await first.open('plan', schema).loaded
  await first.close()
  await append(theirs, ' two')
  const line = slowLine()
  line.hold()
  const doc = at.client('cy', { ...line.options, storage: memoryStore({ medium }) }).open('plan', schema)
  const shown = upToDate(doc).then(() => doc.toJSON().title)
  await doc.loaded
  expect(doc.toJSON().title).toBe('one')
  line.release()
  expect(await shown).toBe('one two')
  expect(line.answered).toEqual(['head'])
})

test('a live document waits for the changes that are on their way', async () => {
  const { theirs, line, doc, startWaiting } = await start()
  line.hold()
  await append(theirs, ' two')
  const { shown } = await startWaiting()
  expect(doc.status.connection).toBe('live')
  line.release()
  expect(await shown).toBe('one two')
})

test('the last change may be a grant, which shows nothing', async () => {
  const { ann, line, startWaiting } = await start()
  await grantRole(ann, 'plan', 'user:ben', 'writer')
  line.hold()
  await grantRole(ann, 'plan', 'user:cy', 'writer')
  const { shown } = await startWaiting()
  line.release()
  expect(await shown).toBe('one')
})

test('the last change may be its own, which the server does not send back', async () => {
  const { doc } = await start()
  await append(doc, ' two')
  await upToDate(doc)
})

test('a missing document is up to date until it is created', async () => {
  const { at } = await start()
  const doc = at.client('cy').open('new', schema)
  await upToDate(doc)
  await append(at.client('cy', { nodeId: 'laptop' }).open('new', schema), 'first')
  await upToDate(doc)
  expect(doc.toJSON().title).toBe('first')
})

test('a refusal rejects, even if the client has not heard of it', async () => {
  const { at, ann, line, doc } = await start()
  await expect(upToDate(at.client('eve').open('plan', schema))).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  line.hold()
  await revokeRole(ann, 'plan', 'user:ben')
  await expect(upToDate(doc)).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
})

test('a deletion rejects, even if the client has not heard of it', async () => {
  const { ann, line, doc } = await start()
  line.hold()
  await ann.delete('plan')
  await expect(upToDate(doc)).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
})

test('a signal and closing end the wait', async () => {
  const { theirs, line, doc, startWaiting } = await start()
  line.hold()
  await append(theirs, ' two')
  const abort = new AbortController()
  const { shown } = await startWaiting(abort.signal)
  abort.abort('enough')
  await expect(shown).rejects.toBe('enough')
  await expect(upToDate(doc, { signal: abort.signal })).rejects.toBe('enough')
  const rejected = expect(upToDate(doc)).rejects.toMatchObject({ code: 'CLIENT_CLOSED' })
  await doc.close()
  await rejected
})

test('rejects if the server refuses a key that the client cannot replace', async () => {
  const at = await startPeople({ authenticate: () => false })
  await expect(upToDate(at.client('ann').open('plan', schema))).rejects.toMatchObject({
    code: 'CLIENT_UNAUTHENTICATED',
  })
})

test('a new document that is stored while the server is being asked does not count as deleted', async () => {
  const at = await startPeople()
  const client = at.client('ann', {
    async fetch(url, init) {
      const absent = await fetch(url, init)
      doc.change((root) => root.title.set('Plan'))
      await doc.saved()
      return absent
    },
  })
  const doc = client.open('new', defineSchema({ title: text() }))
  await upToDate(doc)
  expect(`${doc.root.title}`).toBe('Plan')
})
