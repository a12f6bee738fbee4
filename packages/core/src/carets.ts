/** What the bindings of editors send as presence and read of it: who somebody is, and where in the text. */
import type { JsonValue } from './codec/json.ts'

/** What others are shown. */
export interface CaretUser {
  readonly name: string
  /** For the caret, the name and the selection: a colour of CSS. */
  readonly color: string
}

/** The ends of a selection, as cursors of the text: they stay beside their neighbours while that is edited. */
export interface CaretPlace {
  readonly anchor: string
  readonly head: string
}

/** What bindings need of `doc.presence`. */
export interface CaretPresence {
  set(state: JsonValue | undefined): void
  /** This client's state. Its other properties are kept when the caret moves. */
  readonly state?: JsonValue | undefined
  readonly others: ReadonlyMap<string, { readonly state: JsonValue }>
  subscribe(listener: () => void): () => void
}

/** A selection of somebody else, from one position to another. */
export interface Caret extends CaretUser {
  readonly session: string
  readonly anchor: number
  readonly head: number
}

/** Sends where the user is, if that has changed. */
export function caretSender(presence: CaretPresence, user: CaretUser): (place: CaretPlace | undefined) => void {
  let sent = ''
  return (place) => {
    const state = { name: user.name, color: user.color, ...place }
    const text = JSON.stringify(state)
    if (text === sent) return
    sent = text
    presence.set({ ...othersOf(presence.state), ...state })
  }
}

/** What the application has put into the state. */
function othersOf(state: JsonValue | undefined): object {
  if (typeof state !== 'object' || Array.isArray(state)) return {}
  const { anchor, head, ...others } = { ...state } as Partial<CaretPlace>
  return others
}

/** @param positionOf finds a cursor in the editor; undefined, or throws, where the text has not arrived. */
export function caretsOf({ others }: CaretPresence, positionOf: (cursor: string) => number | undefined): Caret[] {
  const carets: Caret[] = []
  for (const [session, { state }] of others) {
    const { name = '', color, anchor, head } = (state ?? {}) as Partial<CaretUser & CaretPlace>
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

/** Others may send anything, which must not become another property of a style. */
function safeColor(color: unknown): string {
  return typeof color === 'string' && /^[#\w\s.,%()-]{1,60}$/.test(color) ? color : 'gray'
}
