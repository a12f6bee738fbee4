/** The server knows devices where nobody signs in. The page has the names of their people. */
import type { ChangeInfo } from '@joinery/client'
import { useEffect } from 'react'
import { me, nodeId } from '../device.ts'
import type { Page } from '../model.ts'

const UNKNOWN = 'Somebody'

/** Adds the name of this person to a page with the first edit. Who only reads writes nothing. */
export function useWriterName(doc: Page): void {
  useEffect(
    () =>
      doc.subscribe(({ origin }) => {
        if (origin === 'local') addWriterName(doc)
      }),
    [doc],
  )
}

export function addWriterName(doc: Page): void {
  // People who may only comment sign their comments.
  if (!doc.access.mayWrite(['writers']) || doc.root.writers.getLww(nodeId) === me.name) return
  doc.change(({ writers }) => writers.setLww(nodeId, me.name), { undo: false })
}

/** The name of who uses a device, as far as the page has it. */
export function nameOfWriter({ root }: Page, device: string): string {
  if (device === nodeId) return `${me.name} (you)`
  const name = root.writers.getLww(device)
  return typeof name === 'string' ? name : UNKNOWN
}

/** The name of who made a change. The server knows people who sign in, also those who only comment. */
export function nameOfAuthor(doc: Page, { who, node }: Pick<ChangeInfo, 'who' | 'node'>): string {
  const name = nameOfWriter(doc, node)
  return name === UNKNOWN && who !== undefined ? who.replace(/^\w+:/, '') : name
}
