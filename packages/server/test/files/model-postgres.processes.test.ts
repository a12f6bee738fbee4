// Release test: random histories, each with several restarts of a server.
/** The model of files, with two servers that keep documents and files in one PostgreSQL. */
import { openFileStore, parseFilesUrl } from '@joinery/storage/files'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import { createDatabase } from '@joinery/test-servers'
import { afterAll, test } from 'vitest'
import { runFileModel, seeds } from './file-model.ts'

const postgres = await createDatabase()
afterAll(() => postgres.remove())

test.each(seeds(2))('files in PostgreSQL follow the model, seed %i', async (seed) => {
  const url = `${postgres.url}?schema=seed_${seed}`
  const medium = {
    servers: 2,
    rounds: 10,
    openStore: () => openStore(parseStoreUrl(url)),
    openFiles: () => openFileStore(parseFilesUrl(url)),
  }
  await runFileModel(medium, seed)
})
