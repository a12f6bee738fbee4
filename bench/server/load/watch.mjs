/**
 * Who has seen what. Each edit writes the time at which it was due under a key of its own, so that neither servers nor
 * clients can leave it out because it was overwritten meanwhile.
 */
const PREFIX = 'edit-'

/** Watches all clients of all groups, one load after the other. */
export class Watch {
  /** By client: its number, and how many edits it made. */
  #authors = new Map()
  #groups
  #keysEach
  #since = 0
  #latencies = []

  /**
   * @param keysEach after so many edits a client begins to overwrite its first ones: for loads so long that documents
   *   may not grow.
   */
  constructor(groups, { keysEach = Number.POSITIVE_INFINITY } = {}) {
    this.#groups = groups.map(({ live }) => live)
    this.#keysEach = keysEach
    for (const live of this.#groups) {
      for (const [number, client] of live.entries()) {
        this.#authors.set(client, { number, edits: 0 })
        client.onSet((key, due) => this.#saw(key, due))
      }
    }
  }

  #saw(key, due) {
    // What comes late belongs to the load before.
    if (key.startsWith(PREFIX) && due >= this.#since) this.#latencies.push(performance.now() - due)
  }

  get groups() {
    return this.#groups
  }

  /** Milliseconds of every sight so far. */
  get latencies() {
    return this.#latencies
  }

  /** Forgets everything that was there before. */
  begin() {
    this.#latencies = []
    this.#since = performance.now()
  }

  /** Lets a client write. */
  write(client, due) {
    const author = this.#authors.get(client)
    client.set(`${PREFIX}${author.number}-${author.edits % this.#keysEach}`, due)
    author.edits += 1
  }
}
