/** Writes `format-6/`, with the package built: the files of a SQLite store that was killed with a journal. */
import { rmSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { sqliteStore } from '../../dist/sqlite.js'

const path = fileURLToPath(new URL('format-6/store', import.meta.url))
const store = await sqliteStore({ path, journal: true, limits: { journalBytesMax: 1024 } })
for (let version = 0; version < 5; version += 1) {
  await store.commit({
    key: { tenant: 'tenant', id: 'doc' },
    kind: version === 0 ? 'begin' : 'append',
    expectedVersion: version,
    incarnation: 'life',
    entries: [{ change: Buffer.from(`change ${version + 1}`), attributes: 'é' }],
  })
}
rmSync(`${path}.fence`)
process.kill(process.pid, 'SIGKILL')
