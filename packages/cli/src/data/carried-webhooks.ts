/** `--webhooks`: webhooks travel as an extra piece of the archive, like the notes in `lost-files.ts`. */

import type { FilePiece } from '@joinery/server'
import { adoptWebhooks, type CarriedWebhook, readWebhooks } from '@joinery/server/internal'
import type { Store } from '@joinery/sync'
import { UsageError } from '../failure.ts'
import type { Opened } from '../running.ts'
import { NO_WEBHOOKS_IN_BACKUPS } from './webhooks-left-out.ts'

const NAME = 'joinery-webhooks/all'

/** Call this before reading the documents, so that no event after the backup counts as delivered. */
export async function webhooksPiece(opened: Opened): Promise<FilePiece> {
  const json = 'store' in opened ? JSON.stringify(await readWebhooks(opened.store)) : await opened.running.webhooks?.()
  if (json !== undefined) return { name: NAME, bytes: Buffer.from(json) }
  throw new UsageError('the running server did not send its webhooks', 'Upgrade or stop it, then try again.')
}

/** Decodes a piece written by `webhooksPiece`. Returns undefined for any other piece. */
export function readWebhooksPiece({ name, bytes }: FilePiece): readonly CarriedWebhook[] | undefined {
  return name === NAME ? (JSON.parse(Buffer.from(bytes).toString()) as CarriedWebhook[]) : undefined
}

/** Collects the webhooks of the backups that are being restored. */
export class RestoredWebhooks {
  readonly #isWanted: boolean
  readonly #tenant: string | undefined
  #found: readonly CarriedWebhook[] | undefined

  constructor(isWanted: boolean, tenant: string | undefined) {
    this.#isWanted = isWanted
    this.#tenant = tenant
  }

  note(piece: FilePiece): void {
    const found = readWebhooksPiece(piece)?.filter(({ webhook: { tenant } }) => tenant === (this.#tenant ?? tenant))
    if (found) this.#found = [...(this.#found ?? []), ...found]
  }

  async addTo(store: Store): Promise<void> {
    if (this.#isWanted && this.#found) await adoptWebhooks(store, this.#found)
  }

  get notice(): string {
    if (this.#found === undefined)
      return this.#isWanted
        ? 'Warning: no webhooks were restored, because the backup was made without --webhooks.\n'
        : NO_WEBHOOKS_IN_BACKUPS
    return `Webhooks ${this.#isWanted ? 'restored' : 'skipped without --webhooks'}: ${this.#found.length}.\n`
  }
}
