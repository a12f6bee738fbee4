/** Lists the kept versions of a document for a caller, and adds and deletes the named ones. */
import { isUsableText } from '@joinery/http'
import type { DocumentHead } from '@joinery/sync'
import { readStored, type StoredReading } from '../../api/read-stored.ts'
import { documentAttributes, grantsOf, stateOf } from '../../documents/attributes.ts'
import { excessError } from '../../documents/excess.ts'
import type { Hooks } from '../../documents/hooks.ts'
import type { Previews } from '../../documents/previews.ts'
import { ServerError } from '../../errors.ts'
import { denial } from '../../permissions/permission.ts'
import { requireNone } from '../../permissions/require.ts'
import type { Caller, DocumentState, Operation } from '../../types.ts'
import type { Keeper } from './keeper.ts'
import type { HistoryLimits } from './limits.ts'
import { isLost, readNumbered, renumber } from './lost-versions.ts'
import { isExported, isNamed, type Shelf, type Slots, slotsOf } from './slots.ts'
import { bytesOf, type Kept, type Named } from './thinning.ts'
import { versionContent } from './version-content.ts'
import type { DocumentVersions, KeptVersion, NameRequest, VersionRequest, VersionsAnswer } from './version-types.ts'

export interface NamedVersionsOptions extends StoredReading {
  readonly slots: Slots
  readonly keeper: Keeper
  readonly previews: Previews
  readonly hooks: Hooks
  readonly limits: HistoryLimits
  readonly nowMs: () => number
}

const FULL = { title: 'The document has too many named versions', advice: 'Delete some of them first.' }
const NAMED = { title: 'The version already has a name', advice: 'Keep that name, or set `replace` to rename it.' }

type Naming = Omit<Named, 'atMs' | 'bytes'>

export class NamedVersions implements DocumentVersions {
  readonly #options: NamedVersionsOptions

  constructor(options: NamedVersionsOptions) {
    this.#options = options
  }

  list(caller: Caller, id: string): Promise<VersionsAnswer> {
    const { store } = this.#options
    return readStored(this.#options, caller, id, async (head) => {
      const byVersion = new Map<number, KeptVersion>()
      const all = slotsOf(await readNumbered(this.#options, head), head)
        .filter((slot) => !isExported(slot))
        .map(({ kept }) => kept)
      for (const kept of newestFirst(all)) byVersion.set(kept.version, shown(kept, byVersion.get(kept.version)))
      return { ...stateOf(head, store.identity.storeId), versions: [...byVersion.values()] }
    })
  }

  async name(caller: Caller, id: string, request: NameRequest): Promise<DocumentState & KeptVersion> {
    const { keeper, limits, nowMs, store } = this.#options
    const { name } = request
    if (typeof name !== 'string' || !isUsableText(name.trim() && name, limits.versionNameBytesMax)) {
      const expected = `1 to ${limits.versionNameBytesMax} bytes of text without control characters`
      throw new ServerError('BODY_INVALID', `the name of a version must be ${expected}`)
    }
    const head = await this.#permitted(caller, id, request, { type: 'name_version', name })
    const { version = head.version } = request
    const namedBy = { ...(caller.subject !== undefined && { who: caller.subject }), node: caller.node }
    return keeper.writing(head.key, async () => {
      // Reread the head, because the log may have been compacted since the permission check.
      const now = await store.head(head.key)
      if (now?.deleted !== false || now.incarnation !== head.incarnation) {
        await keeper.prune(head.key)
        throw new ServerError('GONE', `the document "${id}" was deleted`)
      }
      const named = await this.#store(now, { version, name, namedAtMs: nowMs(), namedBy }, request.replace === true)
      // Prune now, because a concurrent deletion of the document may have missed the version just saved.
      await keeper.prune(head.key)
      return { ...stateOf(now, store.identity.storeId), ...shown(named) }
    })
  }

  async remove(caller: Caller, id: string, request: VersionRequest): Promise<void> {
    const { keeper, slots } = this.#options
    const head = await this.#permitted(caller, id, request, { type: 'delete_version' })
    await keeper.writing(head.key, async () => {
      for (const slot of slotsOf(await renumber(this.#options, head), head).filter(isNamed)) {
        if (slot.kept.version === request.version) await slots.clear(head.key, slot.head)
      }
    })
  }

  /** Returns the head if the caller may read and write the whole document. */
  async #permitted(
    caller: Caller,
    id: string,
    request: NameRequest | VersionRequest,
    operation: Operation,
  ): Promise<DocumentHead> {
    const { gate, permissions, previews, store } = this.#options
    const head = await readStored(this.#options, caller, id, async (found) => found)
    requireNone(denial(permissions.of(caller, id, grantsOf(head)), 'writer'))
    const { version = head.version, precondition } = request
    if (!Number.isSafeInteger(version) || version < 1) {
      throw new ServerError('BODY_INVALID', `expected a positive integer as the version, got ${version}`)
    }
    const { type } = documentAttributes(head)
    const change = { by: 'operations', type, operations: [{ ...operation, version }] } as const
    const write = { action: 'write', principal: caller, document: id, door: 'http', change, fields: 'all' } as const
    await gate.require(write, () => previews.of(head.key, { type, write: () => {} }))
    precondition?.(stateOf(head, store.identity.storeId))
    return head
  }

  /** Stores a named version separately, even if it is also a checkpoint, so that thinning never removes it. */
  async #store(head: DocumentHead, naming: Naming, mayReplace: boolean): Promise<Named> {
    const { slots } = this.#options
    const shelf = await renumber(this.#options, head)
    const same = slotsOf(shelf, head).filter(({ kept }) => kept.version === naming.version)
    const existing = same.filter(isNamed)
    const others = mayReplace ? undefined : existing.find(({ kept }) => !isSameNamer(kept, naming))?.kept
    if (others?.name === naming.name) return others
    if (others !== undefined) {
      const detail = `another user has already named version ${naming.version} ${JSON.stringify(others.name)}`
      throw new ServerError('PRECONDITION_FAILED', detail, { words: NAMED })
    }
    for (const slot of existing) await slots.describe(slot, { ...slot.kept, ...naming })
    if (existing[0] !== undefined) return { ...existing[0].kept, ...naming }
    const { snapshot, atMs = naming.namedAtMs } = await versionContent(this.#options, head, naming.version, same[0])
    await this.#requireRoom(shelf, head, snapshot.length)
    const named = { ...naming, atMs, bytes: snapshot.length }
    await slots.add(shelf, head, named, snapshot)
    return named
  }

  async #requireRoom(shelf: Shelf, head: DocumentHead, bytes: number): Promise<void> {
    const { hooks, limits } = this.#options
    const { namedVersionsMax, namedBytesMax } = limits
    const named = slotsOf(shelf, head).filter(isNamed)
    if (named.length >= namedVersionsMax || bytesOf(named.map(({ kept }) => kept)) + bytes > namedBytesMax) {
      const detail = `a document can have at most ${namedVersionsMax} named versions, totaling ${namedBytesMax} bytes`
      throw new ServerError('LIMIT_EXCEEDED', detail, { words: FULL })
    }
    const excess = await hooks.beforeCommit(head.key.tenant, { documents: 0, bytes })
    if (excess !== undefined) throw excessError(excess)
  }
}

/** Returns whether two version names were assigned by the same person. Anonymous callers are compared by device. */
function isSameNamer({ namedBy: one }: Naming, { namedBy: other }: Naming): boolean {
  return one?.who === other?.who && (one?.who !== undefined || one?.node === other?.node)
}

/** Sorts by version number, or by time if any version was renumbered after a data loss and so is out of sequence. */
function newestFirst(all: readonly Kept[]): Kept[] {
  const byNumber = all.toSorted((a, b) => b.version - a.version)
  return all.some(isLost) ? byNumber.sort((a, b) => b.atMs - a.atMs) : byNumber
}

/** Converts a kept version to its API form, merged with `other`, a second record of the same version. */
function shown(kept: Kept, other?: KeptVersion): KeptVersion {
  const common = { version: kept.version, time: new Date(kept.atMs).toISOString(), authors: [], ...other }
  if (!('name' in kept)) return { ...common, authors: kept.authors }
  const { name, namedAtMs, namedBy } = kept
  return { ...common, name, namedAt: new Date(namedAtMs).toISOString(), ...(namedBy && { namedBy }) }
}
