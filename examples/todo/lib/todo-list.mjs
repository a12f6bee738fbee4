// A to-do list as a document of type "ormap": item id -> { title, done }.
//
// Each item is a map of its own. So if one device renames an item and another one checks it, they change different
// fields, and both changes survive. A removal only removes what the device has seen: a concurrent edit on another
// device restores the item.
import { randomBytes } from 'node:crypto'

/** @typedef {{ id: string, title: string, done: boolean }} Item */

export class TodoList {
  #client
  #id

  /**
   * @param {import('@joinery/client/http').HttpClient} client
   * @param {string} id of the document
   */
  constructor(client, id) {
    this.#client = client
    this.#id = id
  }

  /** The items on this device, oldest first. @returns {Item[]} */
  items() {
    const value = this.#client.view(this.#id)?.value ?? {}
    return Object.entries(value)
      .map(([id, item]) => ({ id, title: item.title ?? '(untitled)', done: item.done ?? false }))
      .sort((a, b) => (a.id < b.id ? -1 : 1))
  }

  /** The number of edits that were not sent yet. */
  get pending() {
    return this.#client.view(this.#id)?.pending ?? 0
  }

  /** @param {string} title */
  async add(title) {
    // Ids start with the time, so that sorting by id sorts by age.
    const id = `${Date.now().toString(36).padStart(9, '0')}-${randomBytes(3).toString('hex')}`
    await this.#push({ type: 'update', key: id, of: 'ormap', op: { type: 'set', key: 'title', value: title } })
    return id
  }

  /** @param {string} id @param {string} title */
  rename(id, title) {
    return this.#set(id, 'title', title)
  }

  /** @param {string} id @param {boolean} done */
  check(id, done) {
    return this.#set(id, 'done', done)
  }

  /** @param {string} id */
  remove(id) {
    return this.#push({ type: 'remove', key: id })
  }

  /** Sends the edits of this device and fetches those of others. */
  async sync() {
    await this.#client.flush()
    const pulled = await this.#client.pull(this.#id)
    return { version: pulled.version, news: pulled.ops.length }
  }

  #set(id, field, value) {
    return this.#push({ type: 'update', key: id, of: 'ormap', op: { type: 'set', key: field, value } })
  }

  /** Resolves when the edit is durable on this device, even offline. */
  #push(op) {
    return this.#client.pushOps(this.#id, 'ormap', [op])
  }
}
