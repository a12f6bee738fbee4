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

/** @param {string} file @param {...[from: string | RegExp, to: string]} phrases @returns {Amendment} */
const reworded = (file, ...phrases) => ({
  reason: 'An error message is worded differently. Its code and exit status are the same.',
  edits: phrases.map(([from, to]) => [file, from, to]),
})

/** @type {Amendment} */
const withoutBundlerCondition = {
  reason: 'The export condition `module` selects a build of `@opentelemetry/api` that only bundlers can load.',
  edits: [['vitest.config.ts', /'module', /g, '']],
}

/** @type {Amendment} */
const inOwnFolders = {
  reason: '`make test-tools` installs each program in a folder of its own.',
  edits: [['packages/test-servers/src/programs.ts', "'conda/bin'", "program + '/bin'"]],
}

/** @param {string} file */
const rewordedTour = (file) =>
  reworded(
    file,
    ['The document has another type', 'The document has a different type'],
    [
      'the type the document has, or delete it first',
      'the existing type of the document, or delete the document first',
    ],
  )

/** @param {string} file @returns {Amendment} */
const withTokenErrors = (file) => ({
  reason: 'The description also names the errors of tokens, which are new and have a table of their own.',
  edits: [[file, 'of named) expect', "of named) if (!code.startsWith('TOKEN_')) expect"]],
})

/** @param {string} file @returns {Amendment} */
const withNewCatalogRoutes = (file) => ({
  reason: 'The description also has the routes of the placement and the roster, which are new.',
  edits: [
    [file, /^ {4}'\/catalog\/conflicts',$/m, "$& '/catalog/placement',"],
    [file, /^ {4}'\/catalog\/status',$/m, "'/catalog/roster', '/catalog/roster/{member}', $&"],
  ],
})

/** @param {string} file @returns {Amendment} */
const connectingEachTab = (file) => ({
  reason: 'Each tab has its own connection, so the presence of two tabs can overlap for a moment.',
  edits: [
    [file, 'expect(opened.filter((count) => count > 0).length).toBe(1)', ''],
    [file, 'expect(doc.presence.others.size)', 'await expect.poll(() => doc.presence.others.size)'],
  ],
})

/** @param {string} file @returns {Amendment} */
const damagingFormat5 = (file) => ({
  reason: 'The test damages rows of IndexedDB, which have format 5 and a database of their own.',
  edits: [
    [file, 'indexedDB.open(database as string)', "indexedDB.open('joinery-pages:' + database)"],
    [file, /value\.change/g, 'value[1][0]'],
    [file, "else value.version = 'spoilt'", "else if (Array.isArray(value)) value[0] = 'spoilt'"],
  ],
})

/** @type {Record<string, Amendment[]>} */
const amendments = {
  ab281bc: [
    withNewCatalogRoutes('packages/catalog/test/http.test.ts'),
    connectingEachTab('packages/client/test/browser/tabs.test.ts'),
    damagingFormat5('packages/client/test/browser/offline.test.ts'),
    rewordedTour('README.md'),
    withTokenErrors('packages/cluster/test/http.test.ts'),
    withoutBundlerCondition,
    awaitingCompaction('packages/cli/test/compact.test.ts'),
    reworded('packages/cli/test/documents.test.ts', ['not the address', 'not a valid server URL']),
    reworded('packages/cli/test/postgres.test.ts', [/cannot be read/g, 'invalid PostgreSQL URL']),
    reworded(
      'packages/cli/test/serve.test.ts',
      ['go together', 'must be used together'],
      ['there is no store of kind', 'unknown store URL scheme'],
    ),
    reworded('packages/client/test/live/server-side.test.ts', ["'stops'", "'shutting down'"]),
    reworded('packages/core/test/document/plain.test.ts', ['another type', 'unexpected type']),
    reworded('packages/testing/test/suites.test.ts', [
      'is not what its definition says',
      'differs from the reference model',
    ]),
  ],
  '6d19412f': [
    withNewCatalogRoutes('packages/catalog/test/http.sockets.test.ts'),
    connectingEachTab('packages/client/test/browser/tabs.browser.test.ts'),
    damagingFormat5('packages/client/test/browser/offline.browser.test.ts'),
    withoutBundlerCondition,
    inOwnFolders,
    withTokenErrors('packages/cluster/test/http.sockets.test.ts'),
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
          String.raw`Object.entries(paths).filter(([path]) => !/\{docID\}\/(restore|versions|richtext|geojson|jsonld|keys)|identities|closed/.test(path))`,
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
    reworded('packages/cli/test/audit.processes.test.ts', ['was changed: line', 'has been modified: line']),
    reworded(
      'packages/cli/test/backup-files.processes.test.ts',
      ['kept by a program', 'known only to the application'],
      ['in the memory of its server', 'in memory only'],
    ),
    reworded(
      'packages/cli/test/catalog.processes.test.ts',
      ['exclude each other', 'cannot be used together'],
      ['not the name of an entry', 'not a valid entry name'],
      [/the node needs a name/g, 'a node name is required'],
    ),
    reworded(
      'packages/cli/test/cluster.processes.test.ts',
      ['has stopped answering', 'stopped responding'],
      ['the node needs a name', 'a node name is required'],
      [/records are written/g, 'records were written'],
      ['not confirmed: line', 'unconfirmed lines:'],
      ['writing a record twice does no harm', 'it is safe to write a record twice'],
    ),
    reworded('packages/cli/test/demo.processes.test.ts', [
      'lets everybody be anybody',
      'allows signing in as any user',
    ]),
    reworded('packages/cli/test/documents.processes.test.ts', ['not the address', 'not a valid server URL']),
    reworded('packages/cli/test/keys.processes.test.ts', ['lost at once', 'lost on exit']),
    reworded('packages/cli/test/limits.processes.test.ts', ['there is no limit to set', 'no limit was specified']),
    reworded('packages/cli/test/nats-kv.processes.test.ts', ['contains a secret', 'must not contain credentials']),
    reworded(
      'packages/cli/test/nodes.processes.test.ts',
      ['go together', 'must be used together'],
      ['give either --key or --secret', 'exactly one of --key and --secret is required'],
      ['the node needs a name', 'a node name is required'],
      ['needs the key of the node', 'requires a node key'],
      ['the node has no way to authenticate others', 'peer authentication is not configured'],
    ),
    reworded(
      'packages/cli/test/peers.processes.test.ts',
      ['go together', 'must be used together'],
      ['only servers on one PostgreSQL', 'requires a shared PostgreSQL'],
    ),
    reworded('packages/cli/test/postgres.processes.test.ts', [/cannot be read/g, 'invalid PostgreSQL URL']),
    reworded(
      'packages/cli/test/serve.processes.test.ts',
      ['go together', 'must be used together'],
      ['there is no store of kind', 'unknown store URL scheme'],
    ),
    reworded(
      'packages/cli/test/tokens.processes.test.ts',
      ['exclude each other', 'cannot be used together'],
      ['tokens need --jwt', 'JWTs require --jwt'],
    ),
    reworded('packages/cli/test/traces.processes.test.ts', [
      'OTEL_EXPORTER_OTLP_HEADERS cannot be read',
      'cannot parse OTEL_EXPORTER_OTLP_HEADERS',
    ]),
    reworded('packages/client/test/live/migrations.sockets.test.ts', ['lead to another schema', 'has another schema']),
    reworded(
      'packages/core/test/document/graph.test.ts',
      ['there is a node "a"', 'node "a" already exists'],
      ['no node "nobody"', 'unknown node "nobody"'],
      ['there is an edge', 'already exists'],
      ['"a" leads to "c" already', '"c" to "a" would form a cycle'],
      ['"a" leads to "a" already', '"a" to "a" would form a cycle'],
      ["toMatch('already')", 'toMatch(/already|cycle/)'],
    ),
    reworded('packages/core/test/document/plain.test.ts', ['another type', 'unexpected type']),
    reworded(
      'packages/core/test/json-schema.test.ts',
      ['no type "tekst"', 'unknown type "tekst"'],
      ['nothing at "', 'cannot resolve $ref "'],
    ),
    reworded('packages/query/test/table.test.ts', ['neither text nor an object', 'expected a string or an object']),
    reworded('packages/server/test/audit/audit-file.test.ts', ['is no audit log', 'is not an audit log']),
    reworded('packages/server/test/embedded/sync-server.sockets.test.ts', ['the server stops', 'server shutting down']),
    reworded('packages/client/test/live/server-side.processes.test.ts', ["'stops'", "'shutting down'"]),
    reworded('packages/server/test/live/invitations.sockets.test.ts', [
      'sign in first: an invitation is for a person',
      'only a signed-in user can accept an invitation',
    ]),
    reworded(
      'packages/server/test/live/renewal.sockets.test.ts',
      ['auth follows hello', 'expected the auth frame'],
      ['the first frame is hello', 'expected the hello frame'],
    ),
    reworded('packages/server/test/live/seeds.sockets.test.ts', ['nothing but a seed', 'reserved for seeds']),
    reworded('packages/testing/test/suites.test.ts', [
      'is not what its definition says',
      'differs from the reference model',
    ]),
    reworded('packages/cli/test/docs.processes.test.ts', ['volatile.has(name)', "name === 'detail' || $&"]),
    reworded(
      'packages/cli/test/catalog-docs.processes.test.ts',
      ["name === 'bytes'", "name === 'detail' || name === 'advice' || $&"],
      ['JSON.parse(answer)', 'settled($&)'],
    ),
    rewordedTour('docs/guides/getting-started.md'),
    ...['sync-server.sockets', 'browser.browser'].map((name) =>
      reworded(`packages/server/test/embedded/${name}.test.ts`, [
        /allowOrigins of createSyncServer/g,
        'the option allowOrigins',
      ]),
    ),
  ],
  e16ee86a: [
    {
      reason: 'A concurrent edit no longer brings back a fragment of a deleted node. A field also stores its rules.',
      edits: [
        ['packages/core/test/json-ld/editing.test.ts', "{ '@id': one.id, steps: [4] }", "{ '@id': one.id }"],
        [
          'packages/core/test/json-ld/import.test.ts',
          '?.toJSON()).toEqual(JSON.parse(',
          '?.toJSON()).toMatchObject(JSON.parse(',
        ],
      ],
    },
    withNewCatalogRoutes('packages/catalog/test/http.sockets.test.ts'),
    connectingEachTab('packages/client/test/browser/tabs.browser.test.ts'),
    damagingFormat5('packages/client/test/browser/offline.browser.test.ts'),
    {
      reason: 'A page delivers the change of a peer that has left. It was withdrawn.',
      edits: [
        ['packages/client/test/browser/webrtc.browser.test.ts', /'>Ben'/g, "'>AnnBen'"],
        ['packages/client/test/webrtc/changes.sockets.test.ts', "toEqual(['ab', 'b'])", "toEqual(['ab', 'ab'])"],
      ],
    },
    {
      reason: 'A tab that is switched offline opens no socket.',
      edits: [
        [
          'packages/client/test/browser/inspector.browser.test.ts',
          /for \(let attempt.*'websocket'\)/,
          "await later.shows('CLIENT_OFFLINE switched offline in the inspector')",
        ],
      ],
    },
    {
      reason: "A staged release has no package to pack. Today's package is installed in it.",
      edits: [
        ['scripts/test/editor-recipes.browser.test.ts', 'cwd: root', "cwd: join(root, 'node_modules/joinery')"],
        ['scripts/test/runtimes.processes.test.ts', 'packFolder(root', "packFolder(join(root, 'node_modules/joinery')"],
      ],
    },
    inOwnFolders,
    {
      reason: "Svelte's bundler plugins also compile the `.svelte.js` modules of an installed package.",
      edits: [
        ['packages/client/test/frameworks/compile.ts', String.raw`svelte(\.ts)?`, String.raw`svelte(\.[jt]s)?`],
        ['packages/client/test/frameworks/compile.ts', "path.endsWith('.ts')", "!path.endsWith('.svelte')"],
      ],
    },
    {
      reason: 'The page counts actors through an internal module.',
      edits: [
        ['packages/client/test/browser/lazy-page.ts', /^.*partsOfDocument.*$/gm, ''],
        ['packages/client/test/browser/lazy.browser.test.ts', ', actors: 1', ''],
      ],
    },
    {
      reason: 'Presence has a further method.',
      edits: [['packages/client/test/live/handles.sockets.test.ts', /as others set/, '$& setPart']],
    },
    {
      reason: "The repeats in workerd build their Worker from the release's internal modules.",
      edits: [['vitest.config.ts', /project\('release-workerd', \{.*?\}\),/s, '']],
    },
    {
      reason: 'What 6d19412f accepted is refused only with `strict`.',
      edits: [
        [
          'packages/server/test/content/records.sockets.test.ts',
          /set: 'Bread'(?= \}, 'OP_INVALID')/,
          '$&, strict: true',
        ],
        [
          'packages/server/test/content/since.sockets.test.ts',
          /\['pages', 'a', 'id'\], of: 'lww'|\['people'\], of: 'text'|\['shapes'\], of: 'ormap'/g,
          '$&, strict: true',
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
