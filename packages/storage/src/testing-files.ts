/**
 * The conformance test suite for `FileStore` adapters.
 *
 *     import { describe, test } from 'vitest'
 *
 *     const open = async (place: string) => folderFiles(join(directory, place))
 *     testFileStore({ name: 'folder', runner: { describe, test }, open, isShared: true })
 */
import type { FileStore } from '@joinery/sync'
import { fileStoreCases } from './testing/file-store-cases.ts'
import type { TestRunner } from './testing.ts'

export interface TestFileStoreOptions {
  readonly name: string
  readonly runner: TestRunner
  /** Opens the file store named `place` (letters, digits and hyphens). A new name must give an empty store. */
  readonly open: (place: string) => Promise<FileStore>
  /** Whether the same store can be opened several times, with all instances sharing its data. */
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
