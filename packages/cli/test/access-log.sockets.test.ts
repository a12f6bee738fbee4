/** What becomes of later changes of access when an earlier state of a store is put back. */
import { appendFileSync, copyFileSync, cpSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { defineSchema, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { type PeopleServer, peopleAt, startPeople } from '../../server/test/live/people.ts'
import { withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const MERGER = { type: 'text', value: 'Merger' }

async function run(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await joineryHere(args)
  expect(code, stderr).toBe(0)
  return stdout + stderr
}

const statusOf = async (at: PeopleServer, who: string, id: string) => (await at.call(who, 'GET', `docs/${id}`)).status

/** Ann shares `plan` with Ben and has an invitation to it, and a rule lets Dan read `team/notes`. */
async function backedUp(kind = 'sqlite') {
  const folder = temporaryDirectory()
  const [path, file] = [join(folder, 'old'), join(folder, 'backup.jsonl')]
  const store = `${kind}:${path}`
  const at = await startPeople({ store })
  for (const id of ['plan', 'draft', 'team/notes']) {
    await at.call('backend', 'PUT', `docs/${encodeURIComponent(id)}`, MERGER)
    await at.call('backend', 'PUT', `docs/${encodeURIComponent(id)}/access/user:ann`, { role: 'owner' })
  }
  await at.call('ann', 'PUT', 'docs/plan/access/user:ben', { role: 'writer' })
  await at.call('backend', 'PUT', 'access/rules', { documents: 'team/*', who: 'user:dan', role: 'reader' })
  const { token } = (await at.call('ann', 'POST', 'docs/plan/invitations', { role: 'reader' })).json
  await run('keys', 'create', '--tenant', 'acme', '--store', store)
  await run('backup', '--store', store, file)
  const accept = (server: PeopleServer, who: string) =>
    server.call(who, 'POST', 'docs/plan/access', { invitation: token })
  const logIn = (beside = path) => join(`${beside}.access`, readdirSync(`${beside}.access`)[0] as string)
  return {
    at,
    path,
    store,
    file,
    accept,
    logIn,
    other: (name = 'new') => `${kind}:${join(folder, name)}`,
    /** Takes access away in every way, and stops the server. */
    async revoke(server = at) {
      await server.call('ann', 'DELETE', 'docs/plan/access/user:ben')
      await server.call('backend', 'PUT', 'access/rules', { documents: 'team/*', who: 'user:dan', role: 'none' })
      await accept(server, 'cleo')
      await server.call('ann', 'DELETE', 'docs/draft')
      await server.sync.close()
    },
    /** Returns what Ben, Dan, the invited Cleo, a second guest and Ann can read. */
    async accessIn(url: string) {
      const server = await startPeople({ store: url })
      await accept(server, 'eve')
      const asked = { ben: 'plan', dan: 'team%2Fnotes', cleo: 'plan', eve: 'plan', ann: 'draft' }
      const statuses: Record<string, number> = {}
      for (const [who, id] of Object.entries(asked)) statuses[who] = await statusOf(server, who, id)
      await server.sync.close()
      return statuses
    },
  }
}

const CURRENT = { ben: 403, dan: 403, cleo: 200, eve: 403, ann: 410 }
const CLOSED = { ben: 403, dan: 403, cleo: 403, eve: 403, ann: 403 }
const AS_OF_BACKUP = { ben: 200, dan: 200, cleo: 403, eve: 200, ann: 200 }

const keysIn = async (store: string) =>
  (await joineryHere(['keys', 'ls', '--json', '--store', store])).stdout.match(/revokedAt/g)?.length ?? 0

const removeStore = (path: string): void => {
  for (const end of ['', '.fence', '.joinery-fence']) rmSync(path + end, { recursive: true, force: true })
}

test.each(['sqlite', 'leveldb'])('a restore keeps later revocations, invitations and deletions: %s', async (kind) => {
  const { store, file, other, revoke, accessIn } = await backedUp(kind)
  await revoke()
  const [id] = /\b[0-9a-f]{16}\b/.exec(await run('keys', 'ls', '--store', store)) as RegExpExecArray
  await run('keys', 'revoke', id, '--store', store)
  expect(await run('restore', file, '--store', other())).toContain('Deletions: 1.')
  expect([await accessIn(other()), await keysIn(other())]).toEqual([CURRENT, 1])
})

test('a restore keeps later sign-outs', async () => {
  const { at, file, other } = await backedUp()
  await at.call('backend', 'DELETE', 'people/user:ben/tokens')
  await run('restore', file, '--store', other())
  const { signOuts } = (await startPeople({ store: other() })).sync.service
  const isSignedOut = (subject: string) => signOuts?.concerns({ tenant: 'acme', subject }, 0)
  expect([isSignedOut('user:ben'), isSignedOut('user:ann')]).toEqual([true, false])
})

test('a restore to the same path works again and again, also after a server has started there empty', async () => {
  const { at, path, store, file, revoke, accessIn } = await backedUp()
  await at.sync.close()
  removeStore(path)
  await run('restore', file, '--store', store)
  await revoke(await startPeople({ store }))
  removeStore(path)
  const empty = await startPeople({ store })
  expect(await statusOf(empty, 'backend', 'plan')).toBe(404)
  await empty.sync.close()
  removeStore(path)
  await run('restore', file, '--store', store)
  expect(await accessIn(store)).toEqual(CURRENT)
})

test.each(['old', 'new'])('a server replays the log into a copy of the database that is put back as %s', async (to) => {
  const { at, path, store, other, revoke, accessIn } = await backedUp()
  await at.sync.close()
  copyFileSync(path, `${path}.copy`)
  await revoke(await startPeople({ store }))
  renameSync(`${path}.copy`, other(to).slice('sqlite:'.length))
  expect(await accessIn(other(to))).toEqual(CURRENT)
})

/** Replaces a stopped store with a copy of those of its files that have these endings. */
function replaceWithCopy(path: string, ends: readonly string[]): void {
  const saved = join(temporaryDirectory(), 'saved')
  for (const end of ends) cpSync(path + end, saved + end, { recursive: true })
  removeStore(path)
  rmSync(`${path}.access`, { recursive: true })
  for (const end of ends) cpSync(saved + end, path + end, { recursive: true })
}

const UNDECIDED = { code: 'START_STORE_SUPERSEDED', message: expect.stringContaining('mark-restored') }

test.each([
  ['sqlite', [''], [], CLOSED],
  ['sqlite', ['', '.fence', '.access'], ['--as-of-backup'], AS_OF_BACKUP],
  ['leveldb', [''], ['--as-of-backup'], AS_OF_BACKUP],
  ['leveldb', ['', '.access'], [], CLOSED],
])('a copy of %s %j starts only after mark-restored %j', async (kind, ends, flags, access) => {
  const { at, path, store, accessIn } = await backedUp(kind)
  await at.sync.close()
  replaceWithCopy(path, ends)
  for (const _ of [1, 2]) await expect(startPeople({ store })).rejects.toMatchObject(UNDECIDED)
  await run('mark-restored', '--store', store, ...flags)
  expect([await accessIn(store), await keysIn(store)]).toEqual([access, access === CLOSED ? 1 : 0])
})

test('a copy is recognized even if it keeps the id of the store', async () => {
  const { at, path, store } = await backedUp()
  await at.sync.close()
  copyFileSync(path, `${path}.copy`)
  renameSync(`${path}.copy`, path)
  rmSync(`${path}.access`, { recursive: true })
  await expect(startPeople({ store })).rejects.toMatchObject(UNDECIDED)
})

test('a copy without its log is neither migrated nor served as an object', async () => {
  const { at, path, store, other } = await backedUp()
  await at.sync.close()
  replaceWithCopy(path, [''])
  const migrated = await joineryHere(['migrate', '--from', store, '--to', other()])
  expect(migrated).toMatchObject({ code: 1, stderr: expect.stringContaining('mark-restored') })
  await withStore(store, (opened) => expect(startPeople({ store: opened })).rejects.toMatchObject(UNDECIDED))
})

test.each(['is renamed', 'loses its log', 'is marked as restored'])('a store that %s keeps its roles', async (how) => {
  const { at, path, store, revoke, accessIn } = await backedUp()
  await revoke(at)
  const moved = join(temporaryDirectory(), 'moved')
  if (how === 'is renamed') renameSync(dirname(path), moved)
  else if (how === 'loses its log') rmSync(`${path}.access`, { recursive: true })
  else await run('mark-restored', '--store', store)
  expect(await accessIn(how === 'is renamed' ? `sqlite:${join(moved, 'old')}` : store)).toEqual(CURRENT)
})

test.each<[string, (log: string) => void]>([
  ['missing', (log) => rmSync(log)],
  ['damaged', (log) => appendFileSync(log, '00000000 {}\n')],
  [
    'a copy',
    (log) => {
      copyFileSync(log, `${log}.copy`)
      renameSync(`${log}.copy`, log)
    },
  ],
])('a restore closes everything if the log is %s', async (how, spoil) => {
  const { file, other, logIn, revoke, accessIn } = await backedUp()
  await revoke()
  spoil(logIn())
  expect(await run('restore', file, '--store', other())).toContain(`is ${how}`)
  expect([await accessIn(other()), await keysIn(other())]).toEqual([CLOSED, 1])
})

test('the roles that a restore has closed can be confirmed', async () => {
  const { at, path, file, other, accessIn } = await backedUp()
  await at.sync.close()
  rmSync(`${path}.access`, { recursive: true })
  await run('restore', file, '--store', other())
  const { url, sync } = await startPeople({ store: other() })
  const args = ['access', 'reopen', '*', '--grant', 'user:ben=none', '--url', url, '--tenant', 'acme']
  expect(await joineryHere(args, { JOINERY_API_KEY: 'backend' })).toMatchObject({ code: 0 })
  await sync.close()
  expect(await accessIn(other())).toEqual({ ...AS_OF_BACKUP, ben: 403, eve: 403 })
})

test('the operator can name a log that has moved, or ask for the access of the backup', async () => {
  const { path, file, other, revoke, accessIn } = await backedUp()
  await revoke()
  cpSync(`${path}.access`, `${path}.moved`, { recursive: true })
  rmSync(`${path}.access`, { recursive: true })
  const wrong = await joineryHere(['restore', file, '--store', other(), '--access-log', `${path}.wrong`])
  expect(wrong).toMatchObject({ code: 2, stderr: expect.stringContaining('is missing') })
  await run('restore', file, '--store', other(), '--access-log', `${path}.moved`)
  await run('restore', file, '--store', other('past'), '--as-of-backup')
  expect([await accessIn(other()), await accessIn(other('past'))]).toEqual([CURRENT, AS_OF_BACKUP])
})

test.each(['restore', 'migrate'])('a log is outdated once a store made by %s changes access', async (command) => {
  const { at, store, file, other, revoke, accessIn } = await backedUp()
  await at.sync.close()
  if (command === 'migrate') await run('migrate', '--from', store, '--to', other())
  else await run('restore', file, '--store', other())
  expect(await run('restore', file, '--store', other('rehearsal'))).toContain('Replayed')
  await revoke(await startPeople({ store: other() }))
  expect(await run('restore', file, '--store', other('third'))).toContain('was continued in')
  expect(await accessIn(other('third'))).toEqual(CLOSED)
  removeStore(other().slice('sqlite:'.length))
  await run('restore', file, '--store', other())
  expect(await accessIn(other())).toEqual(CURRENT)
})

test('a rehearsal that changes access does not affect later backups', async () => {
  const { store, file, other, revoke, accessIn } = await backedUp()
  await run('restore', file, '--store', other('rehearsal'))
  await revoke(await startPeople({ store: other('rehearsal') }))
  await run('backup', '--store', store, `${file}.later`)
  await run('restore', `${file}.later`, '--store', other())
  expect(await accessIn(other())).toEqual(AS_OF_BACKUP)
})

test.each([false, true])('a restored store takes over later revocations (tried first: %s)', async (isTried) => {
  const { file, other, revoke, accessIn } = await backedUp()
  await run('restore', file, '--store', other())
  if (isTried) await (await startPeople({ store: other() })).sync.close()
  await revoke()
  expect(await accessIn(other())).toEqual(CURRENT)
})

test('a restored store takes over later revocations when it takes the path of its source', async () => {
  const { path, store, file, other, revoke, accessIn } = await backedUp()
  await run('restore', file, '--store', other())
  await revoke()
  for (const end of ['', '.fence']) renameSync(other().slice('sqlite:'.length) + end, path + end)
  expect(await accessIn(store)).toEqual(CURRENT)
  expect(await accessIn(store)).toEqual(CURRENT)
})

test('a restored store with edits of its own does not start after its source has changed access', async () => {
  const { file, other, revoke } = await backedUp()
  await run('restore', file, '--store', other())
  const tried = await startPeople({ store: other() })
  await tried.call('backend', 'PUT', 'docs/test', MERGER)
  await tried.sync.close()
  await revoke()
  await expect(startPeople({ store: other() })).rejects.toMatchObject({ code: 'START_STORE_SUPERSEDED' })
})

test('the log of a rehearsal stands for the log that it copied', async () => {
  const { file, other, revoke, accessIn } = await backedUp()
  await run('restore', file, '--store', other('rehearsal'))
  await revoke()
  await run('restore', file, '--store', other(), '--access-log', `${other('rehearsal').slice('sqlite:'.length)}.access`)
  expect(await accessIn(other())).toEqual(CURRENT)
})

test('a store does not start after its successor has changed access', async () => {
  const { at, store, file, other, revoke, accessIn } = await backedUp()
  const folder = `${other().slice('sqlite:'.length)}.access`
  await at.sync.close()
  await run('restore', file, '--store', other())
  await revoke(await startPeople({ store: other() }))
  await expect(startPeople({ store })).rejects.toThrow(`--access-log ${folder}`)
  await run('backup', '--store', store, `${file}.later`)
  await run('restore', `${file}.later`, '--store', other('third'), '--access-log', folder)
  await (await startPeople({ store: other('third') })).sync.close()
  rmSync(folder, { recursive: true })
  expect(await accessIn(store)).toEqual(AS_OF_BACKUP)
  expect(await accessIn(other('third'))).toEqual(CURRENT)
})

test('a rehearsal beside a running server does not keep it from starting again', async () => {
  const { at, store, file, other, revoke, accessIn } = await backedUp()
  await run('restore', file, '--store', other('rehearsal'))
  await revoke(await startPeople({ store: other('rehearsal') }))
  await at.sync.close()
  expect(await accessIn(store)).toEqual(AS_OF_BACKUP)
})

test('an unfinished last line is dropped, and an erasure removes the name from the log', async () => {
  const { at, store, file, other, logIn, revoke, accessIn } = await backedUp()
  await at.sync.close()
  appendFileSync(logIn(), '1234abcd {"key"')
  const again = await startPeople({ store })
  expect(readFileSync(logIn(), 'utf8')).toContain('user:ben')
  await again.call('backend', 'DELETE', 'people/user:ben')
  expect(readFileSync(logIn(), 'utf8')).not.toContain('user:ben')
  await revoke(again)
  await run('restore', file, '--store', other())
  expect(await accessIn(other())).toEqual(CURRENT)
})

test('devices bring back lost edits and documents to the roles of today, and not what was deleted', async () => {
  const { at, file, other } = await backedUp()
  const schema = defineSchema({ body: text() })
  let server = at
  const media = { ann: memoryMedium(), ben: memoryMedium() }
  const visit = async (who: 'ann' | 'ben', id: string, typed?: string) => {
    const client = peopleAt(() => server.url).client(who, { storage: memoryStore({ medium: media[who] }) })
    const doc = client.open(id, schema)
    await doc.ready
    if (typed !== undefined) {
      await doc.loaded
      doc.change((root) => root.body.insert(0, typed))
      await doc.saved()
    }
    return { doc, client }
  }
  await at.call('backend', 'PUT', 'access/rules', { documents: 'later*', who: 'user:ann', role: 'writer' })
  for (const id of ['later', 'later-gone']) {
    await (await visit('ann', id, 'shared')).client.close()
    await at.call('ann', 'PUT', `docs/${id}/access/user:ben`, { role: 'owner' })
    await (await visit('ben', id, 'ours ')).client.close()
  }
  await at.call('ann', 'PUT', 'docs/later/access/user:cleo', { role: 'reader' })
  await at.call('ann', 'DELETE', 'docs/later/access/user:ben')
  await (await visit('ann', 'later', 'secret ')).client.close()
  await at.call('ann', 'DELETE', 'docs/later-gone')
  await at.sync.close()
  await run('restore', file, '--store', other())
  server = await startPeople({ store: other() })

  const ben = await visit('ben', 'later')
  await expect.poll(() => ben.doc.status.lastError).toBeDefined()
  const gone = ben.client.open('later-gone', schema)
  await expect.poll(() => gone.status.connection).toBe('refused')
  await visit('ann', 'later')
  await expect.poll(async () => (await server.call('cleo', 'GET', 'docs/later')).json.value?.body).toContain('secret')
  expect([await statusOf(server, 'ben', 'later'), await statusOf(server, 'ann', 'later-gone')]).toEqual([403, 410])
})

test('nobody can take the id of a private document that the backup lacks, and its creator brings it back', async () => {
  const folder = temporaryDirectory()
  const [store, other, file] = [`sqlite:${folder}/old`, `sqlite:${folder}/new`, join(folder, 'backup')]
  const [schema, medium] = [defineSchema({ body: text() }), memoryMedium()]
  const old = await startPeople({ store })
  await run('backup', '--store', store, file)
  await run('restore', file, '--store', other)
  const ann = old.client('ann', { storage: memoryStore({ medium }) })
  const doc = ann.open('diary', schema)
  await doc.loaded
  doc.change((root) => root.body.insert(0, 'secret'))
  await doc.saved()
  await ann.close()
  await old.sync.close()
  const server = await startPeople({ store: other })
  expect((await server.call('eve', 'PUT', 'docs/diary', MERGER)).status).toBe(403)
  server.client('ann', { storage: memoryStore({ medium }) }).open('diary', schema)
  await expect.poll(async () => (await server.call('ann', 'GET', 'docs/diary')).json.value).toEqual({ body: 'secret' })
  expect((await server.call('backend', 'GET', 'access/closed')).json.documents).toEqual([])
})

test('new documents make neither a rehearsal nor its source outdated', async () => {
  const { at, store, file, other } = await backedUp()
  await at.call('backend', 'PUT', 'access/rules', { documents: 'new*', who: 'user:ann', role: 'writer' })
  await at.sync.close()
  await run('restore', file, '--store', other())
  for (const [index, url] of [other(), store, other()].entries()) {
    const server = await startPeople({ store: url })
    expect((await server.call('ann', 'PUT', `docs/new${index}`, MERGER)).status).toBe(201)
    await server.sync.close()
  }
  expect(await run('restore', file, '--store', other('third'))).toContain('Replayed')
})
