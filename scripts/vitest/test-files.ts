/** Finds the test files and sorts them into the projects of vitest.config.ts. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** What the tests of a file need. Its name says so, as in `sync.sockets.test.ts`; unit tests have no such suffix. */
export const kinds = ['unit', 'sockets', 'processes', 'browser'] as const

export type Kind = (typeof kinds)[number]

export function kindOf(path: string): Kind {
  return kinds.find((kind) => path.endsWith(`.${kind}.test.ts`)) ?? 'unit'
}

/** The files of `make test`, `make test-integration` and `make test-release`. */
export type TestSet = 'quick' | 'integration' | 'release'

/** Files that start programs are integration tests. A line with a reason moves any file to a later set. */
function setOf(kind: Kind, text: string): TestSet {
  if (/^\/\/ Release test: \S/m.test(text)) return 'release'
  return kind === 'processes' || kind === 'browser' || /^\/\/ Integration test: \S/m.test(text)
    ? 'integration'
    : 'quick'
}

/** A mock of a module would stay in a worker for the files that follow, and comes too late for those before. */
const moduleMock = /\bvi\.(mock|doMock|resetModules)\(/

/** Vitest replaces a worker whenever the next file has another environment, so the files with a DOM run together. */
export const workers = ['shared', 'dom', 'isolated'] as const

type Worker = (typeof workers)[number]

function workerOf(kind: Kind, text: string): Worker {
  if (kind === 'browser' || moduleMock.test(text)) return 'isolated'
  return /@vitest-environment\s/.test(text) ? 'dom' : 'shared'
}

export interface TestFile {
  /** Relative to the repository. */
  readonly path: string
  readonly set: TestSet
  readonly worker: Worker
}

/** Returns the tests and their helpers, relative to the repository. */
export function findTestSources(root: string): string[] {
  const workspaces = ['packages', 'apps', 'examples'].flatMap((group) =>
    readdirSync(join(root, group)).map((name) => join(group, name)),
  )
  return [...workspaces, 'scripts']
    .map((workspace) => join(workspace, 'test'))
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
    )
    .filter((path) => path.endsWith('.ts'))
}

export function findTestFiles(root: string): TestFile[] {
  return findTestSources(root)
    .filter((path) => path.endsWith('.test.ts'))
    .map((path) => {
      const text = readFileSync(join(root, path), 'utf8')
      const kind = kindOf(path)
      return { path, set: setOf(kind, text), worker: workerOf(kind, text) }
    })
}
