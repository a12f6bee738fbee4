/**
 * Shows refused envelopes as edits of the decrypted document. The server cannot tell envelopes apart, and later ones
 * depend on earlier ones, so all that are refused together form one edit.
 */
import { type ChangeRecord, encodeBundle, type FieldSpecs, type JsonValue, type Patch } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import { ClientError, refuse } from '@joinery/http-client/common'
import { mayWrite } from '../../local/may-write.ts'
import type { StashedEdit } from '../../local/records.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import { type CarrierFields, idOf } from '../content/carrier.ts'
import { inspect } from '../content/inspect.ts'
import { replay, versionBefore } from '../content/replay.ts'
import { fail } from '../errors.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { Membership } from '../keys/membership.ts'
import { addedBy, textsAddedBy } from '../unconfirmed/additions.ts'
import { isCompaction } from './compaction-changes.ts'
import type { Inbox } from './inbox.ts'
import type { Outbox } from './outbox.ts'
import { type DocSettings, loadDoc, type Plaintext } from './plaintext.ts'

interface RefusalParts<S extends FieldSpecs> {
  readonly options: DocSettings<S>
  readonly keyring: Keyring
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
}

interface Group {
  readonly edit: StashedEdit
  /** The carrier's edits that it stands for. */
  readonly ids: readonly string[]
}

type Reason = Omit<StashedEdit, 'patches' | 'change'>

/** Marks a stashed edit whose `change` is an encrypted `Group`. Begins the id, or `change` if the id must be kept. */
const SEALED = 'encrypted:'
const NONE: readonly StashedEdit[] = []
const DISCARDED = { code: 'behind', message: 'depends on content that is no longer in the document' } as const

const isSealed = ({ id, change }: StashedEdit): boolean => id.startsWith(SEALED) || change.startsWith(SEALED)
/** An edit with a `value` stands for a whole copy of the carrier. */
const hasOneChange = (edit: StashedEdit): boolean => !isSealed(edit) && edit.value === undefined
const changesOf = (edits: readonly StashedEdit[]) =>
  edits.filter(hasOneChange).map(({ change }) => ({ bytes: fromBase64(change) }))

export class Refusals<S extends FieldSpecs> {
  /** Set while a refused compaction is being undone. */
  withdrawal: Promise<void> | undefined
  /** Pauses compaction, which the server would refuse again, until the next regular check. */
  hasWithdrawn = false
  readonly #parts: RefusalParts<S>
  /** The edits in refused envelopes that are not in the carrier, by the id of the envelope. */
  readonly #detached = new Map<string, readonly ChangeRecord[]>()
  #withdrawn: string | undefined
  #shown:
    | { readonly of: readonly StashedEdit[]; readonly opened: number; readonly list: readonly StashedEdit[] }
    | undefined

  constructor(parts: RefusalParts<S>) {
    this.#parts = parts
  }

  get list(): readonly StashedEdit[] {
    const { carrier, inbox } = this.#parts
    if (carrier.refusedCount === 0 || inbox.state === 'loading') return NONE
    const of = carrier.refused
    // An edit of a refused document is listed before the inbox has read its envelope.
    const opened = inbox.envelopes.size
    if (this.#shown?.of !== of || this.#shown.opened !== opened) {
      const { groups, rest } = this.#split()
      const list = groups.map(({ edit }) => edit)
      this.#shown = {
        of,
        opened,
        list:
          rest[0] && !rest.every((edit) => this.#isCompaction(edit)) ? [...list, this.#describe(rest[0], rest)] : list,
      }
    }
    return this.#shown.list
  }

  /** Opens the refused envelopes that never reached the inbox, as when a closed page has left them behind. */
  async openDetached(membership: Membership): Promise<void> {
    const { carrier, inbox } = this.#parts
    for (const text of textsAddedBy(carrier.doc, changesOf(this.#split().rest))) {
      const id = idOf(text)
      if (inbox.envelopes.has(id) || this.#detached.has(id)) continue
      const { part } = await inspect(membership, text, { isOwn: true })
      if (part?.kind === 'changes') this.#detached.set(id, part.records)
      this.#shown = undefined
    }
  }

  /** Undoes a refused compaction, which the user has not made, and which would block their later edits. */
  async withdraw(): Promise<void> {
    const { carrier } = this.#parts
    while (carrier.refusedCount > 0 && !this.withdrawal) {
      const { rest } = this.#split()
      const isWriter = carrier.access === undefined || mayWrite(carrier.access)
      if (!rest[0] || !(isWriter ? [rest[0]] : rest).every((edit) => this.#isCompaction(edit))) return
      if (rest[0].id === this.#withdrawn) return
      this.#withdrawn = rest[0].id
      this.hasWithdrawn ||= isWriter
      this.withdrawal = this.#withdrawOne(rest[0].id)
      await this.withdrawal
    }
  }

  async #withdrawOne(id: string): Promise<void> {
    try {
      await this.#parts.carrier.discard(id)
    } catch (error) {
      // The id is unknown if another tab was faster.
      if (!(error instanceof ClientError && error.code === 'CLIENT_ARGUMENT')) throw error
    } finally {
      this.withdrawal = undefined
    }
  }

  /** Keeps the edits that the carrier has given up, while their keys and the document are still in memory. */
  async stash(): Promise<void> {
    const { carrier, keyring, options, outbox, plaintext } = this.#parts
    const { rest } = this.#split()
    if (rest.length + outbox.unsealed.length === 0 || keyring.device === undefined) return
    const { drawActorId, clock } = options.context
    const { id, code, message, madeAtMs } = rest[0] ?? { ...DISCARDED, id: drawActorId(), madeAtMs: clock.nowMs() }
    // Every tab stashes the carrier's edits under the same id, unless it has more of its own.
    const reason = { id: SEALED + (outbox.unsealed.length > 0 ? drawActorId() : id), code, message, madeAtMs }
    const edit = { ...this.#describe(reason, rest), value: plaintext.doc.toJSON() as JsonValue }
    await carrier.stash?.([this.#sealGroup(edit, rest)])
  }

  /** Returns the form in which the carrier stores a stashed edit of the decrypted document. */
  seal(edit: StashedEdit): StashedEdit {
    return this.#sealGroup({ ...edit, id: SEALED + edit.id })
  }

  /** Like `seal`, for the edits in some envelopes. The result replaces the carrier's stashed edit `id`. */
  sealEnvelopes(id: string, envelopes: readonly string[]): StashedEdit {
    const reason = { ...DISCARDED, id, madeAtMs: this.#parts.options.context.clock.nowMs() }
    const sealed = this.#sealGroup(this.#describeEnvelopes(reason, new Set(envelopes), []))
    return { ...sealed, change: SEALED + sealed.change }
  }

  #sealGroup(edit: StashedEdit, covered: readonly StashedEdit[] = NONE): StashedEdit {
    const { vault } = this.#parts.keyring.device ?? fail('ENCRYPTION_STATE', 'this device has no keys')
    const { id, code, message, madeAtMs } = edit
    const group: Group = { edit, ids: [id, ...covered.map((each) => each.id)] }
    return { id, code, message, madeAtMs, patches: [], change: vault.seal('refused', group) }
  }

  async discard(id = 'all'): Promise<void> {
    const { carrier } = this.#parts
    const { groups, rest } = this.#split()
    const group = groups.find(({ edit }) => edit.id === id)
    if (group !== undefined) {
      for (const each of carrier.refused) if (group.ids.includes(each.id)) await carrier.discard(each.id)
      return
    }
    if (id !== 'all' && id !== rest[0]?.id) refuse('CLIENT_ARGUMENT', `no refused edit has the id "${id}"`)
    const others = id === 'all' ? [] : carrier.refused.filter(isSealed)
    await carrier.discard('all')
    await carrier.stash?.(others)
  }

  #isCompaction({ patches }: StashedEdit): boolean {
    return isCompaction(this.#parts.carrier.doc.root, patches)
  }

  #split(): { readonly groups: readonly Group[]; readonly rest: readonly StashedEdit[] } {
    const {
      carrier: { refused },
      keyring: { device },
    } = this.#parts
    const sealed = refused.filter(isSealed)
    const groups = sealed.flatMap(
      ({ change }) => device?.vault.open<Group>('refused', change.replace(SEALED, '')) ?? [],
    )
    const grouped = new Set(groups.flatMap(({ ids }) => ids))
    return { groups, rest: refused.filter(({ id }) => !grouped.has(id)) }
  }

  #describe(reason: Reason, refused: readonly StashedEdit[]): StashedEdit {
    // Patches cannot tell: an edit has none if the carrier has merged a snapshot since.
    const ids = new Set(addedBy(this.#parts.carrier.doc, changesOf(refused)))
    return this.#describeEnvelopes(reason, ids, this.#parts.outbox.unsealed)
  }

  #describeEnvelopes(
    { id, code, message, madeAtMs }: Reason,
    ids: ReadonlySet<string>,
    unsealed: readonly ChangeRecord[],
  ): StashedEdit {
    const { inbox, options, plaintext } = this.#parts
    const records = [...[...ids].flatMap((id) => this.#detached.get(id) ?? inbox.editsIn([id])), ...unsealed]
    const all = [...inbox.envelopes.values()]
      .flatMap(({ id, part, verdict }) => (part && (verdict === 'accepted' || ids.has(id)) ? part : []))
      .filter((part) => !plaintext.failures.has(part))
    const base = replay(all, { upTo: versionBefore(plaintext.doc.version(), records) })
    const doc = loadDoc(options, base.steps)
    const patches: (readonly Patch[])[] = []
    doc.subscribe((event) => patches.push(event.patches))
    for (const { bytes } of replay([{ kind: 'changes', records }], { from: doc }).steps) doc.apply(bytes)
    const change = encodeBundle(records.map(({ bytes }) => bytes)).toBase64()
    return { id, code, message, madeAtMs, patches: patches.flat(), change }
  }
}
