// Integration test: many random histories.
/**
 * Stores are backed up, restored, imported and migrated at random, into places of their own and into those of others,
 * and all of them stay in use. Some uploads are abandoned. Each store must serve the files that it has had since its
 * last deletion of their document, and none that it has deleted.
 */
import { migrate } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import type { FileStore, Store } from '@joinery/sync'
import { expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { documentDeletions } from '../../src/features/files/deletions.ts'
import { expectedFiles, listServedFiles, missingFiles } from '../../src/features/files/expected-files.ts'
import { markFiles } from '../../src/features/files/ownership.ts'
import { copyFiles, type FilePiece, readFiles, writePiece } from '../../src/features/files/saved-files.ts'
import { type Random, seeded, seeds } from './file-model.ts'
import { caller, type FileServer, fileServer } from './file-server.ts'

const IDS = ['plan', 'trip']
const CONTENTS = ['a', 'three short pieces'].map((text) => Buffer.from(text))
const SITES_MAX = 4

/** What a store must serve of each document that exists. */
type Promised = Map<string, Set<Buffer>>

interface Site {
  readonly store: Store
  readonly place: FileStore
  readonly server: FileServer
  readonly promised: Promised
}

interface Backup {
  readonly store: Store
  readonly pieces: readonly FilePiece[]
  readonly promised: Promised
}

async function listOf<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const list: Item[] = []
  for await (const item of items) list.push(item)
  return list
}

const copyOf = (promised: Promised): Promised => new Map([...promised].map(([id, files]) => [id, new Set(files)]))
const onDamaged = (file: unknown): never => expect.unreachable(`damaged: ${JSON.stringify(file)}`)

class Run {
  readonly #random: Random
  readonly #clock = { nowMs: 1_800_000_000_000 }
  readonly #sites: Site[] = []
  readonly #backups: Backup[] = []

  constructor(seed: number) {
    this.#random = seeded(`${seed}`)
    this.#open(memoryStore(), this.#newPlace(), new Map())
  }

  async step(): Promise<void> {
    this.#clock.nowMs += this.#any([1, 1_000, 600_000])
    const [site, id, kind] = [this.#any(this.#sites), this.#any(IDS), this.#random(14)]
    if (kind < 4) await this.#add(site, id)
    else if (kind < 6) await this.#replace(site, id)
    else if (kind === 6) await site.server.files.collect()
    else if (kind === 7) await copyFiles(this.#any(this.#sites).place, site.place, { onDamaged })
    else if (kind > 11) await this.#abandon(site, id)
    else if (kind === 8 || this.#backups.length === 0) await this.#backUp(site)
    else if (kind === 9) await this.#writeFiles(this.#any(this.#backups), site)
    else await this.#restore(this.#any(this.#backups), kind === 10 ? site.place : this.#newPlace())
    for (const each of this.#sites) await this.#check(each)
  }

  #any<Item>(items: readonly Item[]): Item {
    return items[this.#random(items.length)]!
  }

  #newPlace(): FileStore {
    return memoryFiles(() => this.#clock.nowMs)
  }

  #open(store: Store, place: FileStore, promised: Promised): Site {
    // Servers cut the same file into different pieces.
    const limits = { filePieceBytesMax: this.#any([5, 8]) }
    const site = { store, place, promised, server: fileServer({ store, files: place, clock: this.#clock, limits }) }
    this.#sites.push(site)
    if (this.#sites.length > SITES_MAX) this.#sites.splice(1, 1)
    return site
  }

  async #add({ server, promised }: Site, id: string): Promise<void> {
    const content = this.#any(CONTENTS)
    // Versions of different histories overtake each other.
    for (let edits = this.#random(4); edits >= 0; edits -= 1) await server.write(id, [...CONTENTS, Buffer.of(edits)])
    await server.send(id, content)
    promised.set(id, (promised.get(id) ?? new Set<Buffer>()).add(content))
  }

  /** Begins an upload and never finishes it, sometimes with wrong bytes. */
  async #abandon({ server }: Site, id: string): Promise<void> {
    const content = this.#any(CONTENTS)
    const part = content.subarray(0, this.#random(content.length))
    if (this.#random(2) === 0) return void (await server.send(id, content, [part]))
    const wrong = server.send(id, content, [Buffer.alloc(content.length)])
    await wrong.catch((error: unknown) => expect(error).toMatchObject({ code: 'FILE_DIFFERS' }))
  }

  async #replace({ server, promised }: Site, id: string): Promise<void> {
    if (!promised.has(id)) return
    await server.service.remove(caller, id)
    await server.write(id, CONTENTS)
    promised.set(id, new Set())
    for (const content of CONTENTS) {
      await expect(server.read(id, content), `deleted "${content}"`).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
    }
  }

  async #backUp({ store, place, promised }: Site): Promise<void> {
    const copy = memoryStore()
    await migrate({ from: store, to: copy, nowMs: this.#clock.nowMs })
    const deletions = await listOf(documentDeletions(store, {}))
    const pieces = await listOf(readFiles(place, { deletions, onDamaged }))
    this.#backups.push({ store: copy, pieces, promised: copyOf(promised) })
  }

  async #restore(backup: Backup, place: FileStore): Promise<void> {
    const store = memoryStore()
    await migrate({ from: backup.store, to: store, nowMs: this.#clock.nowMs })
    await this.#writeFiles(backup, this.#open(store, place, copyOf(backup.promised)))
  }

  /** By itself, this is an import that skips the existing documents. */
  async #writeFiles({ pieces }: Backup, { store, place }: Site): Promise<void> {
    await markFiles(place, store)
    for (const piece of pieces) await writePiece(place, piece)
    await listServedFiles(store, place, { nowMs: this.#clock.nowMs })
  }

  async #check({ store, place, server, promised }: Site): Promise<void> {
    for (const [id, contents] of promised) {
      for (const content of contents)
        await expect(server.read(id, content), `"${content}" of ${id}`).resolves.toEqual(content)
    }
    expect(await missingFiles(place, await listOf(expectedFiles(store, {})))).toEqual([])
  }
}

test.each(seeds(4))('restores, imports and copies follow the model, seed %i', async (seed) => {
  const run = new Run(seed)
  for (let step = 0; step < 80; step += 1) await run.step()
})
