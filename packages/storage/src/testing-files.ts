/**
 * The contract of stores for the content of files as a test suite that every adapter runs.
 *
 *     import { describe, test } from 'vitest'
 *
 *     testFileStore({ name: 'folder', runner: { describe, test }, open: async (place) => folderFiles(join(directory, place)), isShared: true })
 */
import type { FileStore } from '@joinery/sync'
import { fileStoreCases } from './testing/file-store-cases.ts'
import type { TestRunner } from './testing.ts'

export interface TestFileStoreOptions {
  readonly name: string
  readonly runner: TestRunner
  /** Opens the pieces of a place, a name of letters, digits and hyphens. A place not seen before is empty. */
  readonly open: (place: string) => Promise<FileStore>
  /** Whether a place can be open several times, and whoever opens it sees what is there. */
  readonly isShared: boolean
}

/** Defines the suite for one adapter. */
export function testFileStore({ name, runner, open, isShared }: TestFileStoreOptions): void {
  runner.describe(`contract of files: ${name}`, () => {
    for (const [i, { name: sentence, run }] of fileStoreCases.entries()) {
      runner.test(sentence, async () => {
        const opened: FileStore[] = []
        const openPlace = async (): Promise<FileStore> => {
          const store = await open(`place-${i}`)
          opened.push(store)
          await store.prepare?.()
          return store
        }
        try {
          await run({ store: await openPlace(), other: isShared ? openPlace : undefined })
        } finally {
          await Promise.all(opened.map((store) => store.close()))
        }
      })
    }
  })
}
