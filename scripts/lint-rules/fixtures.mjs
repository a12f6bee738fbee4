/**
 * For each rule of the linter that this workspace leans on, a file that breaks it, where it would stand. The test
 * writes them into a copy of the configuration and asks whether the rule fires there.
 */

const lines = (count) => Array.from({ length: count }, (_, i) => `  list.push(${i})`).join('\n')
const platform = 'Take clock, timers and randomness as arguments.'
const handling = (code) => `export async function f(work, noop) {\n  ${code}\n  return noop\n}\n`

/** The level of each folder in the client's centre. */
const clientLevels = { common: 0, local: 1, connection: 2, refusals: 2, document: 3, client: 4 }
/** From each of these folders, an import of a type from each other one, from a feature and from an entry point. */
const clientImports = Object.entries(clientLevels).flatMap(([folder, level]) =>
  Object.entries({ ...clientLevels, undo: Infinity, index: Infinity })
    .filter(([other]) => other !== folder)
    .map(([other, otherLevel]) => ({
      path: `packages/client/src/${folder}/imports-${other}.ts`,
      text: `import type { A } from '../${other === 'index' ? other : `${other}/a`}.ts'\nexport type B = A\n`,
      isAllowed: otherLevel < level,
    })),
)

/** `rule` as Biome names it, and text of its message where one rule has several uses. */
export const fixtures = [
  { rule: 'style/noDefaultExport', path: 'packages/core/src/default-export.ts', text: 'export default 1\n' },
  {
    rule: 'style/useImportType',
    path: 'packages/core/src/import-type.ts',
    text: "import { Good } from './good.ts'\nexport const f = (good: Good): number => good.size\n",
  },
  { rule: 'style/useFilenamingConvention', path: 'packages/core/src/CamelCase.ts', text: 'export const a = 1\n' },
  {
    rule: 'style/noExcessiveLinesPerFile',
    path: 'packages/core/src/long-file.ts',
    text: Array.from({ length: 501 }, (_, i) => `export const a${i} = ${i}\n`).join(''),
  },
  {
    rule: 'complexity/noExcessiveLinesPerFunction',
    path: 'packages/core/src/long-function.ts',
    text: `export function long(list: number[]): void {\n${lines(71)}\n}\n`,
  },
  {
    rule: 'suspicious/noImportCycles',
    path: 'packages/core/src/cycle-a.ts',
    text: "import { b } from './cycle-b.ts'\nexport const a = (): number => b()\n",
  },
  {
    rule: 'suspicious/noImportCycles',
    path: 'packages/core/src/cycle-b.ts',
    text: "import { a } from './cycle-a.ts'\nexport const b = (): number => a()\n",
  },
  {
    rule: 'suspicious/noExplicitAny',
    path: 'packages/core/src/explicit-any.ts',
    text: 'export const a = (b: any): number => b.c\n',
  },
  { rule: 'performance/noBarrelFile', path: 'packages/core/src/barrel.ts', text: "export * from './good.ts'\n" },
  {
    rule: 'correctness/noUndeclaredDependencies',
    path: 'packages/core/src/undeclared.ts',
    text: "import { z } from 'zod'\nexport const a = z\n",
  },
  {
    rule: 'correctness/useImportExtensions',
    path: 'packages/core/src/extension.ts',
    text: "import { good } from './good'\nexport const a = good\n",
  },
  {
    rule: 'correctness/noUnusedImports',
    path: 'packages/core/src/unused.ts',
    text: "import { good } from './good.ts'\nexport const a = 1\n",
  },
  ...['core', 'sync', 'testing'].map((name) => ({
    rule: 'correctness/noNodejsModules',
    path: `packages/${name}/src/platform.ts`,
    text: "import { readFileSync } from 'node:fs'\nexport const a = readFileSync\n",
  })),
  {
    rule: 'nursery/noFloatingPromises',
    path: 'packages/core/src/floating.ts',
    text: 'async function work(): Promise<void> {}\nexport function start(): void {\n  work()\n}\n',
  },
  {
    rule: 'nursery/useExhaustiveSwitchCases',
    path: 'packages/core/src/switch.ts',
    text: "export function f(side: 'left' | 'right'): number {\n  switch (side) {\n    case 'left':\n      return 0\n  }\n  return 1\n}\n",
  },
  ...Object.entries({
    core: '@joinery/sync',
    sync: '@joinery/storage/sqlite',
    testing: '@joinery/storage/memory',
    storage: '@joinery/server',
    client: '@joinery/server',
    server: '@joinery/client',
  }).map(([name, imported]) => ({
    rule: 'correctness/noUndeclaredDependencies',
    path: `packages/${name}/src/backwards.ts`,
    text: `import { a } from '${imported}'\nexport const b = a\n`,
  })),
  ...Object.entries({
    'nats-kv/src': '@joinery/sync',
    'server/src/documents': '../features/webhooks/types.ts',
    'server/src/api': '../document-service.ts',
    'server/src/http/routes': '../../console/console.ts',
    'client/src/binding': 'react',
    'core/src/document': '../migrations/forwarding/watch.ts',
    'core/src/types': '../formats/geojson/features.ts',
    'cli/src/remote': '../commands/access/rules.ts',
  }).map(([folder, imported]) => ({
    rule: 'style/noRestrictedImports',
    path: `packages/${folder}/backwards.ts`,
    text: `import { a } from '${imported}'\nexport const b = a\n`,
  })),
  ...clientImports
    .filter(({ isAllowed }) => !isAllowed)
    .map(({ path, text }) => ({ rule: 'style/noRestrictedImports', message: 'folders below its own', path, text })),
  ...['core', 'sync', 'testing'].flatMap((name) =>
    [
      'Date.now()',
      'new Date()',
      'Math.random()',
      'performance.now()',
      'crypto.randomUUID()',
      'crypto.getRandomValues(new Uint8Array(1))',
      'setTimeout(() => {}, 1)',
      'setInterval(() => {}, 1)',
    ].map((call, i) => ({
      rule: 'plugin',
      message: platform,
      path: `packages/${name}/src/ambient-${i}.ts`,
      text: `export const a = ${call}\n`,
    })),
  ),
  ...Object.entries({
    messages: 'documents/replica',
    digest: 'gossip/pusher',
    membership: 'documents/replica',
    documents: 'forks/fork-list',
    gossip: 'anti-entropy/repair',
    presence: 'documents/replica',
    'anti-entropy': 'forks/fork-list',
  }).map(([folder, imported]) => ({
    rule: 'plugin',
    message: 'order of folders',
    path: `packages/sync/src/replication/${folder}/backwards.ts`,
    text: `import { a } from '../${imported}.ts'\nexport const b = a\n`,
  })),
  {
    rule: 'plugin',
    message: 'two policies',
    path: 'packages/sync/src/replication/forks/rename/other-policy.ts',
    text: "import { a } from '../quarantine/claim.ts'\nexport const b = a\n",
  },
  ...[
    'try { await work() } catch {}',
    'try { await work() } catch (_error) { return 1 }',
    "try { await work() } catch { return 'https://example.com' }",
    'await work().catch(() => {})',
    'await work()?.catch(async () => undefined)',
    'await work().catch((_error) => 1)',
    'await work().catch(noop)',
    'await work().then(noop, () => false)',
    '// A comment outside the handler may be about something else.\n  await work().catch(() => {})',
    "work.on('error', () => {})",
    "work.addEventListener('error', () => {})",
    'await Promise.allSettled([work()])',
  ].map((code, i) => ({
    rule: 'plugin',
    message: 'why ignoring',
    path: `packages/core/src/swallowed-${i}.ts`,
    text: handling(code),
  })),
]

/** Files that break nothing, where a rule makes an exception or has nothing to say. */
export const goodFiles = {
  ...Object.fromEntries(clientImports.filter(({ isAllowed }) => isAllowed).map(({ path, text }) => [path, text])),
  ...Object.fromEntries(
    [
      'try { await work() } catch {\n// It is tried again.\n}',
      "try { await work() } catch { throw new Error('no secret is quoted') }",
      'await work().catch(() => {\n// It is tried again.\n})',
      'await work().catch((error) => noop(error))',
      'await work().then(() => {}, ({ code }) => code)',
      'noop(await Promise.allSettled([work()]))',
      '// biome-ignore lint/plugin: the callers have the errors.\n  await Promise.allSettled([work()])',
    ].map((code, i) => [`packages/core/src/handled-${i}.ts`, handling(code)]),
  ),
  'packages/core/src/good.ts': 'export interface Good {\n  readonly size: number\n}\nexport const good = 1\n',
  'packages/core/src/index.ts': "export { type Good, good } from './good.ts'\n",
  'packages/core/src/system.ts': 'export const now = (): number => Date.now()\n',
  'packages/core/test/long.test.ts': `export function long(list: number[]): void {\n${lines(71)}\n}\n`,
  'packages/sync/src/replication/forks/good.ts':
    "import type { Replica } from '../documents/good.ts'\nexport const size = (replica: Replica): number => replica.size\n",
  'packages/sync/src/replication/documents/good.ts': 'export interface Replica {\n  readonly size: number\n}\n',
  'packages/server/src/platform.ts':
    "import { readFileSync } from 'node:fs'\nexport const a = [readFileSync, Date.now()]\n",
  'packages/server/src/forwards.ts': "import { good } from '@joinery/core'\nexport const a = good\n",
}
