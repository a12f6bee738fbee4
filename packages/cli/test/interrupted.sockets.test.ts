// Release test: interrupts commands at every transaction.
/** The commands that fill a store, interrupted at each of their transactions. */
import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { readStore } from '@joinery/storage/archive'
import { StoreError } from '@joinery/sync'
import { expect, test, vi } from 'vitest'
import { startPeople } from '../../server/test/live/people.ts'
import { refused } from '../../storage/src/common/outcome.ts'
import { Group } from '../../storage/src/sqlite/group.ts'
import { isUnfinished, withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const hash = createHash('sha256').update('secret').digest('hex')

/** Documents with an invitation, a named version and a file. The backup leaves one out, because it is damaged. */
async function written() {
  const directory = temporaryDirectory()
  const [path, archive] = [join(directory, 'source'), join(directory, 'backup')]
  const source = `sqlite:${path}`
  const server = await startPeople({ store: source })
  for (const id of ['list', 'plan']) {
    await server.call('ann', 'PUT', `docs/${id}`, { type: 'lww', value: id })
    await server.call('ann', 'PUT', `docs/${id}/access/user:ann`, { role: 'owner' })
    await server.call('ann', 'POST', `docs/${id}/invitations`, { role: 'writer' })
    await server.call('ann', 'POST', `docs/${id}/versions`, { name: 'First' })
    const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'ann', 'X-API-Key': 'ann' }
    await fetch(`${server.url}/v1/docs/${id}/files/${hash}`, { method: 'PUT', headers, body: 'secret' })
  }
  await server.sync.close()
  const backUpDamaged = async () => {
    const database = new DatabaseSync(path)
    database.exec(`UPDATE log SET checksum = checksum + 1
      WHERE document = (SELECT document FROM documents WHERE CAST(id AS TEXT) = 'plan')`)
    database.close()
    expect((await joineryHere(['backup', archive, '--store', source])).code).toBe(3)
    return archive
  }
  return { source, backUpDamaged }
}

/** The heads of a store's documents, and the names of its values. */
function contentOf(url: string) {
  return withStore(url, async (store) => {
    const heads: string[] = []
    for await (const item of readStore(store, { content: 'documents' })) {
      if (item.type === 'document') heads.push(JSON.stringify(item.document.head))
    }
    return { heads, values: (await store.values('')).map(({ name }) => name) }
  })
}

type Content = Awaited<ReturnType<typeof contentOf>>

/** Runs a command that can store only so many transactions. Returns whether it needed more. */
async function runFor(transactions: number, args: readonly string[]): Promise<boolean> {
  const { flush } = Group.prototype
  const spy = vi.spyOn(Group.prototype, 'flush').mockImplementation(function (this: Group, writes) {
    if (spy.mock.calls.length <= transactions) return flush.call(this, writes)
    return writes.map(() => refused(new StoreError('STORE_IO', 'interrupted')))
  })
  try {
    await joineryHere(args)
    return spy.mock.calls.length > transactions
  } finally {
    spy.mockRestore()
  }
}

/** Checks what each interruption leaves, and that the same command then completes the store. Returns its content. */
async function interruptEverywhere(
  command: readonly string[],
  check: (url: string, left: Content) => Promise<void>,
): Promise<Content> {
  const directory = temporaryDirectory()
  const reference = `sqlite:${join(directory, 'whole')}`
  const { code } = await joineryHere([...command, reference])
  const whole = await contentOf(reference)
  for (let transactions = 0; ; transactions += 1) {
    const url = `sqlite:${join(directory, `${transactions}`)}`
    if (!(await runFor(transactions, [...command, url]))) return whole
    await check(url, await contentOf(url))
    expect(await joineryHere([...command, url])).toMatchObject({ code })
    expect(await contentOf(url)).toEqual(whole)
  }
}

async function isEmptyOrUnfinished(url: string, left: Content): Promise<void> {
  if (!(await isUnfinished(url))) expect(left).toEqual({ heads: [], values: [] })
}

test('a restored store is unfinished until the last step', async () => {
  const archive = await (await written()).backUpDamaged()
  const command = ['restore', archive, '--store']
  const { heads } = await interruptEverywhere(command, isEmptyOrUnfinished)
  expect(heads).toHaveLength(3)
})

test('a migrated store is unfinished until the last step', async () => {
  const { source } = await written()
  const { values } = await interruptEverywhere(['migrate', '--from', source, '--to'], isEmptyOrUnfinished)
  expect(values.filter((name) => name.startsWith('own/file-list/'))).toHaveLength(2)
})

test('an import marks a document that was left out before it adds anything of it', async () => {
  const archive = await (await written()).backUpDamaged()
  await interruptEverywhere(['import', archive, '--existing', 'skip', '--store'], async (_, { heads, values }) => {
    if (heads.length > 0) expect(values).toContainEqual(expect.stringMatching(/^lost-grants\//))
  })
})
