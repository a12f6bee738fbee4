/**
 * Random uploads, references, deletions, foreign objects, searches and restarts, checked against a naive model. The
 * documents change at the same time as each other and as the searches, at any of the servers. A seed fixes the steps of
 * each document; how they interleave also depends on the medium.
 */
import { createHash } from 'node:crypto'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { FileStore, Store } from '@joinery/sync'
import { expect } from 'vitest'
import { folderOfFile } from '../../src/features/files/pieces.ts'
import { caller, DAY_MS, type FileServer, fileServer, hashOf, namesIn } from './file-server.ts'

export interface Medium {
  readonly servers: number
  readonly rounds: number
  openStore(): Promise<Store>
  openFiles(): Promise<FileStore>
}

/** Returns a whole number below the bound. */
export type Random = (bound: number) => number

export function seeded(seed: string): Random {
  let count = 0
  return (bound) => {
    count += 1
    return createHash('sha256').update(`${seed}/${count}`).digest().readUInt32BE() % bound
  }
}

const KEPT_DAYS = 30
const CONTENTS = ['a', 'two pieces', 'three short pieces'].map((text) => Buffer.from(text))
const limits = { filePieceBytesMax: 8, filesKeptMs: KEPT_DAYS * DAY_MS }

interface DocumentModel {
  readonly id: string
  readonly random: Random
  /** Undefined while the document does not exist. */
  referred: readonly Buffer[] | undefined
  /** The files that must be there, with the time at which each was last added or referred to. */
  readonly promised: Map<Buffer, number>
}

/** Delays each call by some turns of the event loop, so that calls interleave in many ways. */
function jittered(files: FileStore, random: Random): FileStore {
  const later = async <A>(task: () => Promise<A>): Promise<A> => {
    for (let turns = random(4) ** 3; turns > 0; turns -= 1) await nextTurn()
    return await task()
  }
  return {
    ...files,
    write: (name, bytes) => later(() => files.write(name, bytes)),
    read: (name) => later(() => files.read(name)),
    remove: (names) => later(() => files.remove(names)),
  }
}

class Run {
  readonly #medium: Medium
  readonly #place: FileStore
  readonly #random: Random
  readonly #jitter: Random
  readonly #clock = { nowMs: Date.now() }
  readonly #documents: readonly DocumentModel[]
  readonly #foreign = new Set<string>()
  #servers: (FileServer & { close(): Promise<void> })[] = []

  constructor(medium: Medium, place: FileStore, seed: number) {
    this.#medium = medium
    this.#place = place
    this.#random = seeded(`${seed}`)
    this.#jitter = seeded(`${seed}/jitter`)
    this.#documents = ['plan', 'trip', 'notes'].map((id) => ({
      id,
      random: seeded(`${seed}/${id}`),
      referred: undefined,
      promised: new Map(),
    }))
  }

  async start(): Promise<void> {
    while (this.#servers.length < this.#medium.servers) {
      const [store, files] = [await this.#medium.openStore(), await this.#medium.openFiles()]
      const server = fileServer({ store, files: jittered(files, this.#jitter), clock: this.#clock, limits })
      const close = async (): Promise<void> => {
        await server.service.drain()
        await Promise.all([files.close(), store.close()])
      }
      this.#servers.push({ ...server, close })
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#servers.splice(0).map((server) => server.close()))
  }

  async round(): Promise<void> {
    if (this.#random(3) === 0) await this.#addForeign()
    const searches = this.#servers.map(({ files }) => files.collect())
    await Promise.all([...searches, ...this.#documents.map((document) => this.#steps(document))])
    await this.#check()
    if (this.#random(2) === 0) await this.#restartAfter([0, 2, 20, KEPT_DAYS + 1][this.#random(4)]!)
  }

  /** In the end every file goes, and nothing else. */
  async finish(): Promise<void> {
    for (const document of this.#documents) if (document.referred) await this.#write(document, [])
    for (let i = 0; i < 2; i += 1) await this.#restartAfter(KEPT_DAYS + 1)
    await this.#servers[0]!.files.collect()
    const left = (await namesIn(this.#place)).filter((name) => !name.startsWith('joinery-stores/'))
    expect(left.sort()).toEqual([...this.#foreign].sort())
  }

  #any(random: Random): FileServer {
    return this.#servers[random(this.#servers.length)]!
  }

  async #steps(document: DocumentModel): Promise<void> {
    const { id, random } = document
    for (let step = 0; step < 4; step += 1) {
      const [kind, content] = [random(8), CONTENTS[random(CONTENTS.length)]!]
      const some = CONTENTS.filter(() => random(2) === 0)
      if (kind < 3) await this.#upload(document, content)
      else if (kind < 5) await this.#write(document, some)
      else if (kind === 5) await this.#try(this.#any(random).send(id, content, [content.subarray(0, -1)]))
      else if (document.referred !== undefined) await this.#replace(document, some)
    }
  }

  /** Deletes a document, and at once adds files to it again, before or after it is written anew. */
  async #replace(document: DocumentModel, contents: readonly Buffer[]): Promise<void> {
    await this.#any(document.random).service.remove(caller, document.id)
    document.referred = undefined
    document.promised.clear()
    if (document.random(2) === 0) await this.#write(document, [])
    await Promise.all(contents.map((content) => this.#upload(document, content)))
  }

  async #write(document: DocumentModel, referred: readonly Buffer[]): Promise<void> {
    await this.#any(document.random).write(document.id, referred)
    document.referred = referred
  }

  async #upload({ id, random, promised }: DocumentModel, content: Buffer): Promise<void> {
    const server = this.#any(random)
    let state: { readonly complete: boolean } | undefined
    while (state?.complete !== true) state = await this.#try(server.send(id, content))
    promised.set(content, this.#clock.nowMs)
  }

  /** A search may take the pieces of an incomplete file: by the clock of the medium, they can look a month old. */
  async #try<A>(upload: Promise<A>): Promise<A | undefined> {
    try {
      return await upload
    } catch (error) {
      if ((error as { code?: string }).code === 'UPLOAD_ELSEWHERE') return undefined
      throw error
    }
  }

  async #addForeign(): Promise<void> {
    const folder = folderOfFile({ tenant: caller.tenant, id: 'plan' }, hashOf(CONTENTS[this.#random(3)]!))
    const names = ['readme.txt', 'backups/monday.gz', 'music/record', `${folder}note`, `${folder.slice(0, 33)}note`]
    const name = names[this.#random(names.length)]!
    await this.#place.write(name, Buffer.from(name))
    this.#foreign.add(name)
  }

  async #restartAfter(days: number): Promise<void> {
    await this.#servers[0]!.files.collect()
    this.#clock.nowMs += days * DAY_MS
    // The time passes while the servers run. A pause would restart all countdowns.
    await this.#servers[0]!.files.collect()
    await this.stop()
    for (const { promised, referred } of this.#documents) {
      for (const [content, usedMs] of promised) {
        if (referred?.includes(content)) promised.set(content, this.#clock.nowMs)
        else if (this.#clock.nowMs - usedMs > limits.filesKeptMs) promised.delete(content)
      }
    }
    await this.start()
  }

  async #check(): Promise<void> {
    for (const { id, referred, promised } of this.#documents) {
      for (const content of referred === undefined ? [] : promised.keys()) {
        await expect(this.#any(this.#random).read(id, content), `"${content}" of ${id}`).resolves.toEqual(content)
      }
    }
    for (const name of this.#foreign) {
      expect(Buffer.from((await this.#place.read(name)) ?? 'removed').toString()).toBe(name)
    }
  }
}

export async function runFileModel(medium: Medium, seed: number): Promise<void> {
  // The store creates the schema that its files are in.
  await (await medium.openStore()).close()
  const place = await medium.openFiles()
  await place.prepare?.()
  const run = new Run(medium, place, seed)
  try {
    await run.start()
    for (let round = 0; round < medium.rounds; round += 1) await run.round()
    await run.finish()
  } finally {
    await run.stop()
    await place.close()
  }
}

/** The seeds of a test: a few, or a hundred times as many with `JOINERY_SOAK`. */
export function seeds(count: number): number[] {
  return Array.from({ length: process.env.JOINERY_SOAK ? 100 * count : count }, (_, i) => i + 1)
}
