/**
 * Edits to the tests of the releases, for one line that would hide everything else that a test checks if the test were
 * listed in `differences.mjs`. The same rule applies: refusing what used to work does not belong here.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** @typedef {{ reason: string, edits: [file: string, from: string | RegExp, to: string][] }} Amendment */

/** @param {string} file @returns {Amendment} */
const awaitingCompaction = (file) => ({
  reason: 'The test kills the server without waiting for a background compaction, which now saves a checkpoint first.',
  edits: [
    [
      file,
      "await write(killed, 'a', 50)",
      "$&\nconst first = () => fetch(killed.url + '/v1/docs/a?version=1', { headers })\n" +
        'await expect.poll(async () => (await first()).status, { timeout: 20_000 }).toBe(410)',
    ],
  ],
})

/** @type {Record<string, Amendment[]>} */
const amendments = {
  ab281bc: [awaitingCompaction('packages/cli/test/compact.test.ts')],
  '6d19412f': [
    {
      reason: 'An async function in `change` compiles again, as in the first release.',
      edits: [
        ['docs/guides/client.md', /\/\/ @ts-expect-error\n(?=board\.change\(async)/, ''],
        ['packages/core/test/typing/mistakes.ts', /\/\/ @ts-expect-error: .*(async function|returns a promise).*/g, ''],
      ],
    },
    {
      reason: '`place` belongs to the engine. The JSON of a tree has the same ids.',
      edits: [
        [
          'packages/core/test/fuzz/values.ts',
          'Array.from(value, ({ place }) => String(place.step))',
          'value.toJSON().flatMap(function idsOf({ id, children }) { return [id, ...children.flatMap(idsOf)] })',
        ],
      ],
    },
    {
      reason: 'The test calls every route of /openapi.json, and has no requests for the new ones.',
      edits: [
        [
          'packages/server/test/live/two-tenants.sockets.test.ts',
          'Object.entries(paths)',
          String.raw`Object.entries(paths).filter(([path]) => !/\{docID\}\/(restore|versions|richtext)$/.test(path))`,
        ],
      ],
    },
    {
      reason: 'The test sets every gauge that it knows, and one is new.',
      edits: [
        [
          'packages/server/test/live/metrics-page.test.ts',
          "if (type === 'gauge') expect",
          "if (type === 'gauge' && name !== 'joinery_files_removal_paused') expect",
        ],
      ],
    },
    {
      reason: 'A server checks its collector at the start, with a request that has no spans.',
      edits: [
        [
          'packages/cli/test/traces.processes.test.ts',
          'expect(messages).toHaveLength(1)',
          `expect(messages.shift()).not.toContain('"spanId"')\n$&`,
        ],
      ],
    },
    awaitingCompaction('packages/cli/test/compact.processes.test.ts'),
    {
      reason: 'A store may have several listeners. The wrapper of this test keeps only the last one.',
      edits: [
        [
          'packages/server/test/service/several-processes.processes.test.ts',
          'hear = onEvent',
          'const earlier = hear\nhear = (event) => { earlier(event); onEvent(event) }',
        ],
      ],
    },
  ],
}

/** @param {string} release @param {string} folder its checkout */
export function amendTests(release, folder) {
  for (const [file, from, to] of amendments[release]?.flatMap(({ edits }) => edits) ?? []) {
    const text = readFileSync(join(folder, file), 'utf8')
    const amended = text.replace(from, to)
    if (amended === text) throw new Error(`${file} of ${release} does not contain ${from}`)
    writeFileSync(join(folder, file), amended)
  }
}
