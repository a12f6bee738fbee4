/** Small documents that the operator writes and shares, and that every page lists. */
import type { Client } from '@joinery/client'
import { collection } from '@joinery/client'
import { defineSchema, lww } from '@joinery/core'
import type { Server } from './server.ts'

const PREFIX = 'ticket-'
export const TICKETS = [1, 2, 3, 4].map((number) => PREFIX + number)

export type Lists = ReturnType<typeof openLists>

interface Row {
  readonly id: string
  readonly fields: { readonly size: number }
}

export function openLists(client: Client) {
  const schema = defineSchema({ size: lww<number>() })
  const tickets = collection(client, PREFIX, { schema, fields: ['size'] })
  return [tickets.find(), tickets.find({ where: { size: { from: 2 } }, sort: 'size', limit: 2 })]
}

/** Computes the items of these lists from the documents that a user can read one by one. */
export async function expectedLists(server: Server, user: string): Promise<Row[][]> {
  const rows: Row[] = []
  for (const id of TICKETS) {
    const text = await server.call('GET', `docs/${id}`, { user, tolerated: [403, 404, 410] })
    if (text !== undefined) rows.push({ id, fields: JSON.parse(text).value })
  }
  const large = rows.filter(({ fields }) => fields.size >= 2).sort((a, b) => a.fields.size - b.fields.size)
  return [rows, large.slice(0, 2)]
}

/** Size 0 deletes the ticket. Everybody can read a written ticket, until it is next shared. */
export async function writeTicket(server: Server, id: string, size: number): Promise<string> {
  const body = { type: 'doc', value: { size: { type: 'lww', value: size } } }
  if (size === 0) await server.call('DELETE', `docs/${id}`, { tolerated: [404, 410] })
  else {
    await server.call('PUT', `docs/${id}`, { body })
    await server.call('PUT', `docs/${id}/access/*`, { body: { role: 'reader' } })
  }
  return `${id} ${size}`
}

export async function shareTicket(server: Server, id: string, user: string, role?: 'reader'): Promise<string> {
  const options = { body: role && { role }, tolerated: [404, 410] }
  await server.call('DELETE', `docs/${id}/access/*`, { tolerated: [404, 410] })
  await server.call(role ? 'PUT' : 'DELETE', `docs/${id}/access/user:${user}`, options)
  return `${id} ${role ?? 'none'}`
}
