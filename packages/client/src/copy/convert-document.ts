/** Converts between plain and encrypted documents. The server never mixes the two forms, so the result is a copy. */
import type { FieldSpecs } from '@joinery/core'
import type { Client } from '../client/types.ts'
import { partsOfDocument } from '../document/parts.ts'
import type { OpenDoc } from '../document/types.ts'
import { storedFormOf } from '../up-to-date/up-to-date.ts'
import { type CopyOptions, copyAs } from './copy-document.ts'
import { type PlainRemainder, remaindersOf } from './plain-remainders.ts'

/** The result of `convertDocument`. */
export interface Conversion<S extends FieldSpecs> {
  /** The converted document, which is open. */
  readonly doc: OpenDoc<S>
  /** The id of the plain document: the original after encrypting, and the copy after decrypting. */
  readonly plainId: string
  /** What the server can read of the plain document. */
  readonly remains: readonly PlainRemainder[]
}

/**
 * Copies an open document and its files to an unused id in the other form: a plain one to an id that `openEncryption`
 * selects, or an encrypted one to a plain id. The original stays as it is.
 *
 * Otherwise it behaves like `copyDocument`. Rejects with `CLIENT_ARGUMENT` if both ids have the same form.
 */
export async function convertDocument<S extends FieldSpecs>(
  client: Client,
  original: OpenDoc<S>,
  id: string,
  options: CopyOptions = {},
): Promise<Conversion<S>> {
  const doc = await copyAs(client, original, id, { ...options, form: 'other' })
  const plain = storedFormOf(partsOfDocument(doc)).isOpaque ? original : doc
  return { doc, plainId: plain.id, remains: await remaindersOf(plain) }
}
