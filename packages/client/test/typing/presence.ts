/** Presence takes interfaces, and can be typed. Compiled by `typing.processes.test.ts`, never run. */
import type { OpenDoc, Presence } from '@joinery/client'
import { usePresence } from '@joinery/client/react'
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
