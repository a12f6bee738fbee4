// Release test: needs SeaweedFS.
/** The model of files, with two servers that keep documents in one PostgreSQL and files in one bucket. */
import { openFileStore, parseFilesUrl } from '@joinery/storage/files'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import { createDatabase, startS3 } from '@joinery/test-servers'
import { afterAll, test } from 'vitest'
import { runFileModel, seeds } from './file-model.ts'

const [postgres, s3] = await Promise.all([createDatabase(), startS3()])
afterAll(() => Promise.all([postgres.remove(), s3.remove()]))

test.each(seeds(2))('files in a bucket follow the model, seed %i', async (seed) => {
  const medium = {
    servers: 2,
    rounds: 8,
    openStore: () => openStore(parseStoreUrl(`${postgres.url}?schema=seed_${seed}`)),
    openFiles: () => openFileStore(parseFilesUrl(s3.url.replace('/test', `/seed-${seed}`)), s3.env),
  }
  await runFileModel(medium, seed)
})
