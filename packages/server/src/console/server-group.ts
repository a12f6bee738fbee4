/** Collects console data from this server and from the connected servers that share its store. */
import type { PeerNetwork } from '../peers/network.ts'
import type { ConnectionPage, LoadAnswer, ServerRow } from './answers.ts'
import type { ConnectionList, ConnectionQuery } from './connections.ts'
import { joinedLoad, type ServerLoad } from './joined-load.ts'
import { consoleLimits } from './limits.ts'
import type { LoadQuery, LoadRecorder } from './load-recorder.ts'

export interface ServerGroupOptions {
  readonly load: Pick<LoadRecorder, 'load'>
  readonly connections: ConnectionList
  /** Absent for a standalone server. */
  readonly network?: PeerNetwork | undefined
}

/** A console request to one server. Its fields are handled independently, and the response is JSON. */
interface Question {
  readonly load?: LoadQuery
  readonly connections?: ConnectionQuery
  /** Closes one connection. */
  readonly close?: { readonly id: string; readonly tenant?: string | undefined }
  /** Closes all connections of this tenant. */
  readonly closeAll?: string
}

interface Answer {
  readonly load?: ServerLoad
  readonly connections?: ConnectionPage
  readonly isClosed?: boolean
}

interface Answers {
  readonly answers: readonly Answer[]
  /** Servers that did not respond. */
  readonly silent: readonly string[]
}

export class ServerGroup {
  readonly #options: ServerGroupOptions

  constructor(options: ServerGroupOptions) {
    this.#options = options
    if (options.network !== undefined) {
      options.network.answerConsole = async (question) => this.#answer(question as Question)
    }
  }

  /** All servers, starting with this one. Empty for a standalone server. */
  get servers(): readonly ServerRow[] {
    const { network } = this.#options
    if (network === undefined) return []
    const others = [...network.addresses].map(([name, address]) => ({
      name: shownAddress(address),
      isReachable: network.isConnected(name),
    }))
    return [{ name: shownAddress(network.address), isReachable: true }, ...others]
  }

  /** Returns the load of the server at address `server`, or of all servers if `server` is empty. */
  async load(query: LoadQuery, server: string): Promise<LoadAnswer> {
    const { answers, silent } = await this.#ask({ load: query }, server)
    const [first = this.#options.load.load({ steps: 0 }), ...others] = answers.flatMap(({ load }) => load ?? [])
    return { ...joinedLoad(first, others), silent }
  }

  async connections(query: ConnectionQuery, server: string): Promise<ConnectionPage> {
    const { answers, silent } = await this.#ask({ connections: query }, server)
    const pages = answers.flatMap(({ connections }) => connections ?? [])
    const newest = pages.flatMap(({ connections }) => connections).sort((a, b) => (a.since < b.since ? 1 : -1))
    const total = pages.reduce((sum, page) => sum + page.total, 0)
    return { connections: newest.slice(0, consoleLimits.consolePageMax), total, silent }
  }

  /** Closes a connection on whichever server holds it. Returns whether it existed. */
  async close(id: string, tenant: string | undefined): Promise<boolean> {
    const { answers } = await this.#ask({ close: { id, tenant } }, '')
    return answers.some(({ isClosed }) => isClosed)
  }

  async closeAll(tenant: string): Promise<void> {
    await this.#ask({ closeAll: tenant }, '')
  }

  async #ask(question: Question, server: string): Promise<Answers> {
    const { network } = this.#options
    const isAsked = (address: string): boolean => server === '' || shownAddress(address) === server
    const own = network === undefined || isAsked(network.address) ? [this.#answer(question)] : []
    const silent: string[] = []
    const others = [...(network?.addresses ?? [])].filter(([, address]) => isAsked(address))
    const answers = await Promise.all(
      others.map(async ([name, address]) => {
        try {
          return [(await network?.ask(name, { kind: 'console', question })) as Answer]
        } catch {
          // Record the server as unresponsive, so that the console can list it.
          silent.push(shownAddress(address))
          return []
        }
      }),
    )
    return { answers: [...own, ...answers.flat()], silent }
  }

  #answer({ load, connections, close, closeAll }: Question): Answer {
    const own = this.#options.connections
    if (closeAll !== undefined) own.closeAll(closeAll)
    return {
      ...(load && { load: this.#options.load.load(load) }),
      ...(connections && { connections: own.page(connections) }),
      ...(close && { isClosed: own.close(close.id, close.tenant) }),
    }
  }
}

/** Formats an address as `HOST:PORT`, the form used by `--peer-addr`. */
function shownAddress(address: string): string {
  return address.replace('tcp://', '')
}
