/** The three test commands together run every test file once, and say which programs they lack. */
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '..', '..')
const read = (path: string) => readFileSync(join(root, path), 'utf8')

async function outputOf(program: string, args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { cwd: root, maxBuffer: 2 ** 24 })).stdout
}

/** Asks Vitest which files a script of package.json selects. */
async function filesOf(script: string): Promise<string[]> {
  const command: string = JSON.parse(read('package.json')).scripts[script]
  expect(command).toMatch(/^vitest run /)
  const listing = command.replace('vitest run', 'node_modules/.bin/vitest list --filesOnly --json')
  const listed: { file: string; projectName: string }[] = JSON.parse(await outputOf('sh', ['-c', listing]))
  // `release-workerd` repeats files of `make test` against another server.
  const once = listed.filter(({ projectName }) => script === 'test' || projectName !== 'release-workerd')
  return once.map(({ file }) => relative(root, file))
}

/** Found without the patterns of vitest.config.ts, so that a file in a folder that they miss is noticed. */
async function allTestFiles(): Promise<string[]> {
  const skipped = ['node_modules', 'dist', 'lib', 'release', 'coverage', 'templates', '.?*']
  const folders = skipped.flatMap((name) => ['-name', name, '-prune', '-o'])
  const paths = (await outputOf('find', ['.', ...folders, '-type', 'f', '-print'])).split('\n')
  return paths.filter((path) => /\.(test|spec)\.[cm]?[jt]sx?$/.test(path)).map((path) => path.slice('./'.length))
}

test('every test file belongs to exactly one set', async () => {
  const [quick = [], ...others] = await Promise.all(['test', 'test:integration', 'test:release'].map(filesOf))
  expect([quick, ...others].flat().toSorted()).toEqual((await allTestFiles()).toSorted())
  expect(quick.filter((path) => /[.](processes|browser)[.]/.test(path))).toEqual([])
})

test('the integration tests name all of their missing programs, and no others', async () => {
  const absent = ['INITDB', 'NATS_SERVER', 'CHROMIUM', 'FIREFOX'].map((name) => `JOINERY_${name}=${root}/absent`)
  const checking = outputOf('env', [...absent, process.execPath, 'scripts/test-tools.mjs', '--check', 'integration'])
  const { code, stderr } = await checking.catch((error) => error)
  expect(code).toBe(1)
  expect(stderr.match(/(?<=^ {2})[a-z-]+/gm)).toEqual(['initdb', 'nats-server', 'chromium'])
  expect(stderr).toContain('Homebrew: nats-server')
})
