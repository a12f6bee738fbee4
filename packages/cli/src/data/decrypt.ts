/** `joinery export --decrypt-as`: replaces the values in an archive with what one person can decrypt. */
import { readFile } from 'node:fs/promises'
import { buffer } from 'node:stream/consumers'
import { countFiles } from '@joinery/client/internal/decrypt-files'
import { type Decrypted, type RecoveredReader, recoveredReader } from '@joinery/client/internal/recovered-reader'
import type { Doc } from '@joinery/core'
import { decodeText } from '@joinery/core/internal'
import { documentShown } from '@joinery/server'
import { type Admin, isEncrypted, loadStored } from '@joinery/server/internal'
import { encodeArchive, type Scope, type StoreItem } from '@joinery/storage/archive'
import { openArchive } from '@joinery/storage/internal'
import type { FileStore, StoredDocument } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import { DamagedDataError } from '../failures/damage.ts'
import { UsageError } from '../failures/failure.ts'
import type { Environment, Output } from '../process/environment.ts'
import { printable } from '../process/printable.ts'
import { DecryptedFolder } from './decrypt-files.ts'

export interface DecryptFlags {
  readonly decryptAs?: string
  readonly recoveryCodeFile?: string
  readonly decryptFilesTo?: string
}

const GIVE_CODE = 'Specify a readable file with --recovery-code-file, or set JOINERY_RECOVERY_CODE.'

/** Throws `UsageError` unless the recovery code unlocks the person's keys. */
export async function openDecryption(
  admin: Admin,
  { decryptAs: who, recoveryCodeFile, tenant }: DecryptFlags & Scope,
  { variables, stderr }: Environment,
): Promise<Decryption> {
  if (tenant === undefined || who === undefined || !/^(user|node):./.test(who)) {
    throw new UsageError('decrypting needs a tenant and a person', 'Example: --tenant acme --decrypt-as user:ann')
  }
  const code = recoveryCodeFile === undefined ? variables.JOINERY_RECOVERY_CODE : await readCode(recoveryCodeFile)
  if (!code?.trim()) throw new UsageError('the recovery code is missing', GIVE_CODE)
  const entriesOf = (name: string) => admin.identity(tenant, name)
  if ((await entriesOf(who)).length === 0) {
    throw new UsageError(
      `${who} has no identity in this tenant`,
      'Check the names. Exports of single documents, and those of earlier releases, have no identities.',
    )
  }
  const reader = await recoveredReader(who, code, entriesOf)
  if (reader) return new Decryption(reader, stderr)
  throw new UsageError(`this is not the current recovery code of ${who}`, 'Check it for typing errors.')
}

async function readCode(path: string): Promise<string> {
  const bytes = await (path === '-' ? buffer(process.stdin) : readFile(path)).catch(
    ({ code }: NodeJS.ErrnoException) => {
      // Omit the path, in case the code itself was passed by mistake.
      throw new UsageError(`cannot read the recovery code file: ${code}`, GIVE_CODE)
    },
  )
  return decodeText(bytes)
}

export class Decryption {
  readonly #reader: RecoveredReader
  readonly #stderr: Output
  readonly #values = new WeakMap<StoredDocument, unknown>()
  #folder: DecryptedFolder | undefined
  /** The number of files that decrypted values refer to. */
  #files = 0
  #hasProblems = false

  constructor(reader: RecoveredReader, stderr: Output) {
    this.#reader = reader
    this.#stderr = stderr
  }

  /** Makes `rewrite` also decrypt files, into a new folder. */
  async writeFilesTo(path: string, files: FileStore | undefined): Promise<void> {
    this.#folder = await DecryptedFolder.create(path, files)
  }

  /** Works on the archive, so that a running server gets neither the code nor the content. */
  async *rewrite(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    const { header, items } = await openArchive(chunks)
    yield* encodeArchive(header, this.#decrypted(items()), { show: (document) => this.#values.get(document) })
    if (this.#folder) this.#stderr.write(`Decrypted ${this.#folder.count} of ${this.#files} files.\n`)
    else if (this.#files > 0) {
      this.#stderr.write(`Files not decrypted: ${this.#files}. Add --decrypt-files-to FOLDER to get their content.\n`)
    }
  }

  /** Decrypts one document. Returns undefined if nothing of it can be read. */
  async content(id: string, carrier: Doc): Promise<Doc | undefined> {
    return this.#reported(id, await this.#reader(id, carrier)).doc
  }

  requireComplete(): void {
    if (!this.#hasProblems) return
    throw new DamagedDataError(
      'some documents could not be fully decrypted and verified',
      'The export was written. Check the documents listed above before you rely on their values.',
    )
  }

  async *#decrypted(items: AsyncIterable<StoreItem>): AsyncIterable<StoreItem> {
    for await (const item of items) {
      if (item.type === 'document') this.#values.set(item.document, await this.#valueOf(item.document))
      yield item
    }
  }

  async #valueOf(document: StoredDocument): Promise<unknown> {
    const { key, deleted } = document.head
    if (deleted || isCompanionTenant(key.tenant)) return undefined
    const shown = documentShown(document)
    const doc = shown === undefined ? undefined : loadStored(document)
    if (doc && !isEncrypted(doc)) return shown
    const { value, problems }: Decrypted = doc
      ? await this.#reader(key.id, doc)
      : { problems: ['it cannot be decoded'] }
    if (value === undefined) return this.#reported(key.id, { problems }).value
    this.#files += countFiles(value)
    const ofFiles = (await this.#folder?.write(key, value)) ?? []
    return this.#reported(key.id, { value, problems: [...problems, ...ofFiles] }).value
  }

  #reported(id: string, decrypted: Decrypted): Decrypted {
    const { value, problems } = decrypted
    this.#hasProblems ||= problems.length > 0
    if (value === undefined || problems.length > 0) {
      const outcome = value === undefined ? 'Not decrypted' : 'Decrypted with problems'
      const reason = problems.join('; ') || 'the person has no key for it'
      this.#stderr.write(`${outcome}: ${printable(JSON.stringify(id))}: ${reason}\n`)
    }
    return decrypted
  }
}
