/** A client takes changes of all fields if the user may write any, and the server refuses them later. Editors ask first. */
import type { Path } from './kernel/patch.ts'

/** The part of a client's `doc.access` that editors use. */
export interface EditorAccess {
  mayWrite(path?: Path): boolean
}

/** Throws `CLIENT_READ_ONLY` if the user may write only other fields. If they may write none, `doc.change` throws. */
export function requireField(access: EditorAccess | undefined, text: { path(): Path | undefined }): void {
  if (access?.mayWrite() && !access.mayWrite(text.path()))
    throw Object.assign(new Error('the user may not change this text'), { code: 'CLIENT_READ_ONLY' })
}
