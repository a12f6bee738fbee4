/** Access control for uploading and downloading the files of a document. */
import type { DocumentHead } from '@joinery/sync'
import { documentAttributes, grantsOf } from '../../documents/attributes.ts'
import type { ServiceContext } from '../../documents/context.ts'
import { labelOf } from '../../documents/document-name.ts'
import type { Previews } from '../../documents/previews.ts'
import { ServerError } from '../../errors.ts'
import { denial, writeDenial } from '../../permissions/permission.ts'
import { requireNone } from '../../permissions/require.ts'
import type { Gate } from '../../policy/gate.ts'
import { attaching, reading } from '../../policy/requests.ts'
import type { Caller } from '../../types.ts'
import { hasEnded, readTombstone } from './deletions.ts'
import { openFile } from './downloads.ts'
import { damagedFile, FileError } from './errors.ts'
import { isAwaited, isWithheld } from './expected-files.ts'
import { type OriginParts, requireOrigin } from './origin.ts'
import { folderOfFile } from './pieces.ts'
import { senderOf } from './recipient.ts'
import { DAMAGED, readRecord } from './record.ts'
import { Suspects } from './suspects.ts'
import { type TransferParts, Transfers, whileMoving } from './transfers.ts'
import type { DocumentFiles, FileState, FileUpload, OpenFile } from './types.ts'
import { Upload, type UploadContext } from './uploads.ts'

export interface AccessParts extends OriginParts, Pick<ServiceContext, 'store' | 'permissions' | 'nowMs' | 'observer'> {
  readonly scheduler: TransferParts['scheduler']
  readonly gate: Gate
  readonly previews: Previews
  readonly onWarning?: ((message: string, cause: unknown) => void) | undefined
}

type FileAccessOptions = AccessParts &
  UploadContext & {
    /** Returns the store id that clients see. */
    readonly shownId: () => string
  }

export class FileAccess implements Pick<DocumentFiles, 'upload' | 'open'> {
  readonly #options: FileAccessOptions
  readonly #transfers: Transfers
  readonly #suspects = new Suspects()

  constructor(options: FileAccessOptions) {
    this.#options = options
    this.#transfers = new Transfers(options)
  }

  async upload(caller: Caller, id: string, file: FileUpload): Promise<FileState> {
    const { hash, size } = file
    const key = { tenant: caller.tenant, id }
    const requirePermission = () => this.#requireWriter(caller, id, file)
    const head = await requirePermission()
    await requireOrigin(this.#options, head, file)
    // Bind the file to the incarnation whose permissions were checked, even if it is replaced during the upload.
    const bound = head?.deleted === false && { incarnation: head.incarnation }
    const lastDeletion = (await this.#options.store.tombstone(key))?.version ?? 0
    const recipient = { incarnation: file.incarnation, ...bound, lastDeletion, sender: senderOf(caller.subject) }
    const slot = await this.#transfers.take(caller.tenant)
    try {
      const content = whileMoving(file.content, slot)
      const progress = await new Upload(this.#options, key, {
        ...file,
        recipient,
        content,
        requirePermission,
      }).receive()
      return { storeId: this.#options.shownId(), hash, size, ...progress, ...bound }
    } finally {
      slot.release()
    }
  }

  async open(caller: Caller, id: string, hash: string): Promise<OpenFile> {
    const { files, gate, permissions, store, onWarning } = this.#options
    await gate.require(reading(caller, id, 'http'))
    const key = { tenant: caller.tenant, id }
    const head = await store.head(key)
    requireNone(denial(permissions.of(caller, id, grantsOf(head)), 'reader'))
    if (head === undefined) throw new ServerError('NOT_FOUND', `there is no document "${id}"`)
    if (head.deleted) throw new ServerError('GONE', `the document "${id}" was deleted`)
    const folder = folderOfFile(key, hash)
    const record = await readRecord(files, folder)
    if (record === DAMAGED) throw damagedFile(folder, 'its record is invalid')
    const state = { head, tombstone: await readTombstone(store, key) }
    const isServed =
      record !== undefined &&
      !hasEnded(record, state) &&
      !(await isWithheld(store, folder, record, state)) &&
      !(await isAwaited(store, { record, hash }, head))
    if (!isServed) throw new FileError('FILE_UNKNOWN', `the document "${id}" has no complete file ${hash}`)
    const takeSlot = () => this.#transfers.take(caller.tenant)
    const takeSlotNow = () => this.#transfers.takeNow(caller.tenant)
    const onFailure = (error: unknown): void => {
      this.#suspects.noteFailure(folder, error)
      onWarning?.(`a download of the file ${hash} of ${labelOf(key)} was aborted`, error)
    }
    const file = openFile({ files, folder, hash, record, takeSlot, takeSlotNow, onFailure })
    await this.#suspects.requireRepaired(folder, file)
    return file
  }

  /** Throws unless the caller may write at least one field. Returns the head whose grants were checked. */
  async #requireWriter(caller: Caller, id: string, { hash, size }: FileUpload): Promise<DocumentHead | undefined> {
    const { gate, permissions, previews, store } = this.#options
    const key = { tenant: caller.tenant, id }
    const before = await store.head(key)
    const type = before === undefined ? 'doc' : documentAttributes(before).type
    await gate.require(attaching(caller, id, { type, hash, size }), () => previews.of(key, { type, write: () => {} }))
    // Reread the head, because the grants may have changed while the policy was running.
    const head = gate.isOpen ? before : await store.head(key)
    const permission = permissions.of(caller, id, grantsOf(head))
    const hasOpenField = [...permission.fields.keys()].some((field) => writeDenial(permission, [field]) === undefined)
    requireNone(denial(permission, hasOpenField ? 'commenter' : 'writer'))
    return head
  }
}
