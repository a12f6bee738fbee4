/**
 * Replaces the keys of the documents that a person owns after they, or a contact, have removed a device. An open
 * document does that by itself, so renewing a closed one only means opening it.
 */
import type { Role } from '@joinery/sync'
import { request } from '../../requests/request.ts'
import { purgeDocuments } from '../document/expiries.ts'
import { forEachDocument, type Holdings, report, visit } from '../holdings.ts'
import type { Keyring } from '../identity/keyring.ts'
import { continues, pinsOf } from '../identity/pins.ts'
import type { Vault } from '../identity/vault.ts'
import { Serial } from '../waiting.ts'

const RECORD = 'renewal'

interface Renewed {
  /** By person, the latest key for which all documents have been renewed. */
  readonly keys: Readonly<Record<string, string>>
  /** When the keys of the contacts were last read. */
  readonly contactsAtMs: number
}

interface Progress {
  readonly serial: Serial
  /** Whether a renewal is waiting for its turn. */
  isDue: boolean
  /** The number of tasks that must not run beside a renewal. */
  pauses: number
  /** The documents that an unfinished renewal has covered, and the keys that it was for. */
  covered?: { readonly keys: string; readonly ids: Set<string> }
}

const progresses = new WeakMap<Keyring, Progress>()

function progressOf(keyring: Keyring): Progress {
  const progress = progresses.get(keyring) ?? { serial: new Serial(), isDue: false, pauses: 0 }
  progresses.set(keyring, progress)
  return progress
}

/**
 * Renews the documents if that is due, and then purges those with expired content. A failure is reported in the status
 * of the keys, and the next check resumes.
 */
export async function renewKeys(holdings: Holdings): Promise<void> {
  const { keyring } = holdings
  const progress = progressOf(keyring)
  if (progress.isDue) return
  progress.isDue = true
  await progress.serial.run(async () => {
    progress.isDue = false
    const vault = keyring.state === 'ready' && !keyring.isClosed ? keyring.device?.vault : undefined
    if (!vault) return
    await renew(holdings, vault, progress)
      .then(() => purgeDocuments(holdings, vault, () => progress.pauses > 0))
      .catch((error: Error) => report(keyring, error))
  })
}

/** Interrupts the renewal for a task, which would otherwise find documents arriving on the device. */
export function withoutRenewal(keyring: Keyring, task: () => Promise<void>): Promise<void> {
  const progress = progressOf(keyring)
  progress.pauses += 1
  return progress.serial.run(task).finally(() => {
    progress.pauses -= 1
  })
}

async function renew(holdings: Holdings, vault: Vault, progress: Progress): Promise<void> {
  const { keyring } = holdings
  const { context, limits } = keyring.options
  const before = await vault.read<Renewed>(RECORD)
  const nowMs = context.host.nowMs()
  const { who, key } = keyring.identity
  const areContactsDue = !before || Math.abs(nowMs - before.contactsAtMs) >= limits.contactCheckMs
  const own = keyring.keys.length > 1 && { [who]: key.sign }
  const keys = { ...before?.keys, ...own, ...(areContactsDue && (await replacedKeysOfContacts(keyring))) }
  const isReplaced = Object.entries(keys).some(([person, sign]) => before?.keys[person] !== sign)
  // A device that has keys but no record comes from a release that left revoked members in the key logs.
  if (isReplaced || (!before && !keyring.isNew)) {
    if (!(await renewAll(holdings, progress, JSON.stringify(keys)))) return
  } else if (!areContactsDue) return
  await vault.write(RECORD, { keys, contactsAtMs: areContactsDue ? nowMs : before.contactsAtMs } satisfies Renewed)
}

/** Returns the current keys of the contacts who have replaced theirs since they were first pinned. */
async function replacedKeysOfContacts(keyring: Keyring): Promise<Record<string, string>> {
  const keys: Record<string, string> = {}
  for (const [who, pin] of pinsOf(keyring)) {
    const identity = (await keyring.directory.recent(who)).identities.at(-1)
    if (identity && continues(identity, pin) && (pin.number > 1 || identity.key.sign !== pin.sign))
      keys[who] = identity.key.sign
  }
  return keys
}

/** Returns false if it was interrupted. The server lists the documents, because this device may lack some. */
async function renewAll(holdings: Holdings, progress: Progress, keys: string): Promise<boolean> {
  if (progress.covered?.keys !== keys) progress.covered = { keys, ids: new Set() }
  const covered = progress.covered.ids
  const ids = await listDocuments(holdings)
  await forEachDocument(holdings, ids, async (id) => {
    if (covered.has(id) || progress.pauses > 0) return
    await renewDocument(holdings, id)
    covered.add(id)
  })
  return ids.every((id) => covered.has(id))
}

interface Page {
  readonly documents: readonly { readonly id: string; readonly type: string }[]
  readonly cursor?: string
}

async function listDocuments({ keyring, prefix, isEncrypted }: Holdings): Promise<string[]> {
  const ids: string[] = []
  for (let after: string | undefined = ''; after !== undefined;) {
    const path: string = `/docs?prefix=${encodeURIComponent(prefix)}${after}`
    const { documents, cursor } = await request<Page>(keyring.options.context, 'GET', path)
    for (const { id, type } of documents) if (type === 'doc' && isEncrypted(id)) ids.push(id)
    after = cursor === undefined ? undefined : `&cursor=${encodeURIComponent(cursor)}`
  }
  return ids
}

async function renewDocument(holdings: Holdings, id: string): Promise<void> {
  const path = `/access/explain?document=${encodeURIComponent(id)}&action=read`
  const { role } = await request<{ readonly role: Role }>(holdings.keyring.options.context, 'GET', path)
  if (role !== 'owner') return
  const failure = await visit(holdings, id, async ({ bridge, sharing }) => {
    await bridge.read()
    bridge.failure = undefined
    await sharing.check()
    return bridge.failure
  })
  if (failure) throw failure
}
