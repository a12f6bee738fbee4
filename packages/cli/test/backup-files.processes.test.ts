// Release test: needs SeaweedFS, which the system does not package.
/** The files of documents in backups, exports and migrations. */
import { createHash, randomBytes } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createSyncServer } from '@joinery/server'
import { openFileStore } from '@joinery/storage/files'
import { startPostgres, startS3 } from '@joinery/test-servers'
import { afterAll, expect, test } from 'vitest'
import { sql } from '../../storage/test/postgres-helpers.ts'
import { isUnfinished } from './data-helpers.ts'
import {
  type Finished,
  joinery,
  joineryHere,
  type Serving,
  serve,
  spawnJoinery,
  temporaryDirectory,
} from './joinery.ts'

const [postgres, s3] = await Promise.all([startPostgres(), startS3()])
afterAll(() => Promise.all([postgres.remove(), s3.remove()]))

interface Picture {
  readonly path: string
  readonly content: Buffer
}

const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone' }

/** Adds files to documents: a small one, one of two pieces, and one of another document. */
async function addPictures({ url }: Serving): Promise<readonly Picture[]> {
  const pictures: Picture[] = []
  for (const [document, bytes] of [
    ['plan', 10],
    ['plan', 1_500_000],
    ['trip', 50_000],
  ] as const) {
    const content = randomBytes(bytes)
    const hash = createHash('sha256').update(content).digest('hex')
    const json = { ...headers, 'Content-Type': 'application/json' }
    await fetch(`${url}/v1/docs/${document}`, { method: 'PUT', headers: json, body: '{"type":"lww","value":1}' })
    const path = `/v1/docs/${document}/files/${hash}`
    expect((await fetch(url + path, { method: 'PUT', headers, body: content })).status).toBe(200)
    pictures.push({ path, content })
  }
  return pictures
}

async function expectPictures({ url }: Serving, pictures: readonly Picture[]): Promise<void> {
  for (const { path, content } of pictures) {
    const answer = await fetch(url + path, { headers })
    expect(answer.status, path).toBe(200)
    expect(Buffer.from(await answer.arrayBuffer()).equals(content)).toBe(true)
  }
}

interface Original {
  readonly directory: string
  readonly store: string
  readonly pictures: readonly Picture[]
}

async function original(options: readonly string[] = []): Promise<Original> {
  const directory = temporaryDirectory()
  const store = `sqlite:${join(directory, 'app.sqlite')}`
  const server = await serve(['--store', store, ...options], s3.env)
  const pictures = await addPictures(server)
  await server.stop()
  return { directory, store, pictures }
}

async function done(run: Promise<Finished>): Promise<Finished> {
  const finished = await run
  expect(finished, finished.stderr).toMatchObject({ code: 0 })
  return finished
}

/** The files in a folder, with the time of their last change. */
function filesIn(folder: string): ReadonlyMap<string, number> {
  const names = existsSync(folder) ? (readdirSync(folder, { recursive: true }) as string[]) : []
  const files = names.map((name) => join(folder, name)).filter((path) => statSync(path).isFile())
  return new Map(files.map((path) => [path, statSync(path).mtimeMs]))
}

test('a backup of a running server brings its files to every place', async () => {
  const directory = temporaryDirectory()
  const from = `sqlite:${join(directory, 'app.sqlite')}`
  const server = await serve(['--store', from, '--files', `folder:${join(directory, 'pictures')}`])
  const pictures = await addPictures(server)
  const file = join(directory, 'monday.jsonl.gz')
  const { stdout } = await done(joineryHere(['backup', '--store', from, file, '--json']))
  expect(JSON.parse(stdout)).toMatchObject({ documents: 2, files: 3 })
  await server.stop()
  const targets = [
    ['--store', `leveldb:${join(directory, 'folder')}`],
    ['--store', `sqlite:${join(directory, 'bucket.sqlite')}`, '--files', s3.url],
    ['--store', `${postgres.url}?schema=pictures`],
  ]
  for (const [i, target] of targets.entries()) {
    expect((await done(joineryHere(['restore', file, ...target, '--json'], s3.env))).stdout).toBe(stdout)
    // The place of the files is known from the restore.
    const again = join(directory, `again-${i}.jsonl`)
    const saved = await done(joineryHere(['backup', ...target.slice(0, 2), again, '--json'], s3.env))
    expect(saved.stdout).toBe(stdout)
    const restored = await serve(target, s3.env)
    await expectPictures(restored, pictures)
    await restored.stop()
  }
})

test('a file that is damaged in its place is reported, and all others are saved', async () => {
  const { directory, store, pictures } = await original()
  const [piece = ''] = [...filesIn(join(directory, 'app.sqlite.files')).keys()].filter((path) =>
    path.endsWith('-50000'),
  )
  writeFileSync(piece, randomBytes(50_000))
  const file = join(directory, 'backup.jsonl')
  const { code, stdout, stderr } = await joineryHere(['backup', '--store', store, file])
  expect({ code, stdout }).toMatchObject({ code: 3, stdout: expect.stringContaining('2 files') })
  expect(stderr).toMatch(/damaged files were left out: [0-9a-f]{64} of "trip" of "acme"/)
  const to = `sqlite:${join(directory, 'to.sqlite')}`
  const warned = await done(joineryHere(['restore', file, '--store', to]))
  expect(warned.stderr).toContain('Warning: the archive omits files')
  const server = await serve(['--store', to])
  await expectPictures(server, pictures.slice(0, 2))
  await server.stop()
})

test('exports have the files of their documents, and imports add them', async () => {
  const { directory, store, pictures } = await original()
  const file = join(directory, 'trip.jsonl')
  await done(joineryHere(['export', '--store', store, '--tenant', 'acme', '--id', 'trip', file]))
  const to = `sqlite:${join(directory, 'to.sqlite')}`
  const { stdout } = await done(joineryHere(['import', file, '--store', to, '--json']))
  expect(JSON.parse(stdout)).toEqual({ imported: 1, skipped: 0, files: 1 })
  const whole = join(directory, 'all.jsonl')
  await done(joineryHere(['backup', '--store', store, whole]))
  const part = ['import', whole, '--store', to, '--tenant', 'acme', '--id', 'plan', '--json']
  expect(JSON.parse((await done(joineryHere(part))).stdout)).toEqual({ imported: 1, skipped: 0, files: 2 })
  const server = await serve(['--store', to])
  await expectPictures(server, pictures)
  await server.stop()
})

test('what is left out is said, with the way to get it', async () => {
  const { directory, store } = await original(['--files', s3.url.replace('/test', '/other')])
  const file = join(directory, 'backup.jsonl')
  const refused = await joineryHere(['backup', '--store', store, file])
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringMatching(/AWS_ACCESS_KEY_ID.*--no-files/s) })
  expect(existsSync(file)).toBe(false)
  const without = await done(joineryHere(['backup', '--no-files', '--store', store, file]))
  expect(without.stderr).toContain('joinery copy-files saves them')
  expect(JSON.parse(readFileSync(file, 'utf8').split('\n')[0]!)).not.toHaveProperty('files')

  const all = join(directory, 'all.jsonl')
  await done(joineryHere(['backup', '--store', store, all], s3.env))
  const to = `sqlite:${join(directory, 'to.sqlite')}`
  const restored = await done(joineryHere(['restore', all, '--no-files', '--store', to]))
  expect(restored.stderr).toContain(`3 files are left out; joinery import ${all} --existing skip adds them`)
  const added = await done(joineryHere(['import', all, '--existing', 'skip', '--store', to, '--json']))
  expect(JSON.parse(added.stdout)).toEqual({ imported: 0, skipped: 2, files: 3 })

  // The server looks elsewhere than the files were restored to.
  const server = await serve(['--store', to, '--files', `folder:${join(directory, 'elsewhere')}`])
  expect(server.stderr()).toContain('joinery copy-files copies them')
  await server.stop()
})

test('an embedded server says where its files are, or that only its program can read them', async () => {
  const directory = temporaryDirectory()
  const store = `sqlite:${join(directory, 'app.sqlite')}`
  const places = [
    [await openFileStore({ kind: 'memory' }), 2, 'known only to the application'],
    ['memory:', 2, 'in memory only'],
    [`folder:${join(directory, 'pictures')}`, 0, `there is no folder ${join(directory, 'pictures')}`],
  ] as const
  for (const [i, [files, code, stderr]] of places.entries()) {
    const server = await createSyncServer({ store, files })
    const finished = await joineryHere(['backup', '--store', store, join(directory, `${i}.jsonl`)])
    expect(finished).toMatchObject({ code, stderr: expect.stringContaining(stderr) })
    await server.close()
  }
})

test('a migration takes files along, and continues after it was killed', async () => {
  const { directory, store, pictures } = await original()
  let to = ''
  // On a busy machine, the migration may be complete before it is killed: then the test tries again with another store.
  for (let attempt = 1; to === '' || !(await isUnfinished(to)); attempt += 1) {
    to = `leveldb:${join(directory, `to-${attempt}`)}`
    const running = spawnJoinery(['migrate', '--from', store, '--to', to])
    await running.says(/copying files/)
    running.child.kill('SIGKILL')
    await running.exited
  }
  const folder = `${to.slice('leveldb:'.length)}.files`
  const before = filesIn(folder)
  const { stdout } = await done(joinery(['migrate', '--from', store, '--to', to, '--json']))
  expect(JSON.parse(stdout)).toMatchObject({ documents: 2, files: 3 })
  const after = filesIn(folder)
  for (const [path, changedMs] of before) {
    if (!path.includes('.new-')) expect(after.get(path), path).toBe(changedMs)
  }
  rmSync(join(directory, 'app.sqlite.files'), { recursive: true })
  const server = await serve(['--store', to])
  await expectPictures(server, pictures)
  await server.stop()
})

test('a server starts only once it may create its schema for files', async () => {
  await sql(postgres.url, 'CREATE ROLE modest LOGIN')
  const place = Object.assign(new URL(`${postgres.url}?schema=later`), { username: 'modest' })
  const options = ['--store', `sqlite:${join(temporaryDirectory(), 'app.sqlite')}`, '--files', place.href]
  await expect(serve(options)).rejects.toThrow('permission denied for database')
  await sql(postgres.url, `GRANT CREATE ON DATABASE ${place.pathname.slice(1)} TO modest`)
  const server = await serve(options)
  await expectPictures(server, await addPictures(server))
  await server.stop()
})
