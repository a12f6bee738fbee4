/** The presence state that editor bindings exchange: each user's name, colour and selection. */
import type { JsonValue } from './codec/json.ts'

/** How a user appears to other users. */
export interface CaretUser {
  /** The label shown at the caret. */
  readonly name: string
  /** The CSS colour of the caret, name label and selection. */
  readonly color: string
}

/** The ends of a selection, as text cursors that stay next to the same characters during edits. */
export interface CaretPlace {
  readonly anchor: string
  readonly head: string
  /** Identifies the text within its document. Without it, the caret shows in every text that resolves the cursors. */
  readonly caretField?: number
}

/** The part of `doc.presence` that editor bindings use. */
export interface CaretPresence {
  /** Replaces this client's presence state. */
  set(state: JsonValue | undefined): void
  /** Replaces one owner's part of the state. Without this method, editors use `set`. */
  setPart?(owner: object, part: JsonValue | undefined): void
  /** This client's presence state. Properties unrelated to the caret are kept when the caret moves. */
  readonly state?: JsonValue | undefined
  /** The presence states of the other clients, by session. */
  readonly others: ReadonlyMap<string, { readonly state: JsonValue }>
  /** Calls `listener` when `others` changes. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
}

/** Another user's selection, resolved to editor positions. */
export interface Caret extends CaretUser {
  readonly session: string
  readonly anchor: number
  readonly head: number
}

/** Returns a function that publishes the user's selection if it has changed. Its `close` withdraws the user. */
export function caretSender(
  presence: CaretPresence,
  user: CaretUser,
): ((place: CaretPlace | undefined) => void) & { close(): void } {
  let sent = ''
  const publish = (part?: { readonly [name: string]: JsonValue }): void => {
    if (presence.setPart) presence.setPart(publish, part)
    else presence.set(part && { ...othersOf(presence.state), ...part })
  }
  const send = (place: CaretPlace | undefined): void => {
    const state = { name: user.name, color: user.color, ...place }
    const text = JSON.stringify(state)
    if (text === sent) return
    sent = text
    publish(state)
  }
  return Object.assign(send, { close: () => publish() })
}

/** Returns the presence state without the selection, to preserve the application's own properties. */
function othersOf(state: JsonValue | undefined): object {
  if (typeof state !== 'object' || Array.isArray(state)) return {}
  const { anchor, head, caretField, ...others } = { ...state } as Partial<CaretPlace>
  return others
}

/**
 * Returns other users' carets. Skips a caret if `positionOf` throws or returns undefined for either end.
 * @param field the `caretField` of the text that is shown. Carets in other texts are skipped.
 */
export function caretsOf(
  { others }: CaretPresence,
  positionOf: (cursor: string) => number | undefined,
  field?: number,
): Caret[] {
  const carets: Caret[] = []
  for (const [session, { state }] of others) {
    const { name = '', color, anchor, head, caretField = field } = (state ?? {}) as Partial<CaretUser & CaretPlace>
    if (field !== undefined && caretField !== field) continue
    const [from, to] = [anchor, head].map((cursor) => found(cursor, positionOf))
    if (from !== undefined && to !== undefined) {
      carets.push({ session, name: `${name}`, color: safeColor(color), anchor: from, head: to })
    }
  }
  return carets
}

function found(cursor: unknown, positionOf: (cursor: string) => number | undefined): number | undefined {
  try {
    return typeof cursor === 'string' ? positionOf(cursor) : undefined
  } catch {
    // The cursor is malformed, or refers to text that has not arrived yet: no caret is shown for it.
    return undefined
  }
}

/** Validates a colour received from another user, to prevent CSS injection. */
function safeColor(color: unknown): string {
  return typeof color === 'string' && /^[#\w\s.,%()-]{1,60}$/.test(color) ? color : 'gray'
}
