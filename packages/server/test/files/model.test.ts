// Release test: random histories take long.
/** No acknowledged file that a document refers to is ever missing, and no foreign object is touched. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openFileStore } from '@joinery/storage/files'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import { onTestFinished, test } from 'vitest'
import { runFileModel, seeds } from './file-model.ts'

test.each(seeds(3))('files in a folder follow the model, seed %i', async (seed) => {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-files-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const medium = {
    servers: 1,
    rounds: 12,
    openStore: () => openStore(parseStoreUrl(`sqlite:${join(directory, 'app.sqlite')}`)),
    openFiles: () => openFileStore({ kind: 'folder', path: join(directory, 'files') }),
  }
  await runFileModel(medium, seed)
})
