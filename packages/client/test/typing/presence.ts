/** Presence takes interfaces, and can be typed. Compiled by `typing.processes.test.ts`, never run. */
import { documentEvents, type OpenDoc, type Presence } from '@joinery/client'
import { useEvents, usePartialPresence, usePresence } from '@joinery/client/react'
import type { JsonValue } from '@joinery/core'
import { same } from './schema-types.ts'

interface Point {
  x: number
  y: number
}
interface Visitor {
  name: string
  cursor?: Point
  trail: Point[]
}
declare const doc: OpenDoc
declare const visitor: Visitor
declare const point: Point
declare const json: JsonValue

doc.presence.set(visitor)
doc.presence.set(json)
doc.presence.set(undefined)
doc.presence.update({ cursor: point, name: undefined })
// @ts-expect-error: a Date would arrive as a string.
doc.presence.set({ since: new Date() })
// @ts-expect-error: a Map would arrive empty.
doc.presence.update({ selected: new Map<string, number>() })
export const untyped: Presence = doc.presence

const presence = doc.presence.as<Visitor>()
for (const { state } of presence.others.values()) same<typeof state, Visitor>()
presence.update({ cursor: undefined })
// @ts-expect-error: `trail` is missing.
presence.set({ name: 'Ann' })
// @ts-expect-error: there is no such property.
presence.update({ colour: 'red' })

export const useNames = (): string[] => usePresence(doc, visitor).map(({ state }) => state.name)
export const useCursor = (): void => usePartialPresence(doc, { cursor: point })

type Signal = { kind: 'ping'; at: Point } | { kind: 'reaction'; emoji: string }
const signals = documentEvents<Signal>(doc)
signals.subscribe(({ data }) => same<typeof data, Signal>())
void signals.send({ kind: 'ping', at: point })
// @ts-expect-error: a ping has no emoji.
void signals.send({ kind: 'ping', emoji: '!' })
void documentEvents(doc).send(visitor)
void documentEvents(doc).send(json)
// @ts-expect-error: a Date would arrive as a string.
void documentEvents(doc).send({ at: new Date() })
export const usePing = (): Promise<boolean> => useEvents<Signal>(doc)({ kind: 'ping', at: point })
