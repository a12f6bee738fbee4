/** Webhooks travel as an extra piece of an archive, like the notes in `lost-files.ts`. */
import type { FilePiece } from '../features/files/saved-files.ts'
import type { CarriedWebhook } from '../features/webhooks/carried.ts'

const NAME = 'joinery-webhooks/all'

export const webhooksPiece = (json: string): FilePiece => ({ name: NAME, bytes: Buffer.from(json) })

/** Decodes a piece written by `webhooksPiece`. Returns undefined for any other piece. */
export function readWebhooksPiece({ name, bytes }: FilePiece): readonly CarriedWebhook[] | undefined {
  return name === NAME ? (JSON.parse(Buffer.from(bytes).toString()) as CarriedWebhook[]) : undefined
}
