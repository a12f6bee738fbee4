/** A list that was requested before the code of lists had loaded. It is empty until then. */
import { Listeners } from '../../common/listeners.ts'
import type { AnyList, ListRequest } from '../../lists/device-lists.ts'
import type { ListFinder } from './list-finder.ts'

type State = Pick<AnyList, 'items' | 'isLive' | 'refusal'>

const WAITING: State = { items: [], isLive: false, refusal: undefined }

export class LazyList implements AnyList {
  readonly loaded: Promise<void>
  readonly #changed = new Listeners<[]>()
  #shown = WAITING
  #isClosed = false
  /** Closes the list, or stops waiting for another attempt. */
  #stop: (() => void) | undefined

  /**
   * Throws `CLIENT_ARGUMENT` for an invalid query.
   * @param retries a failed import is shown as a refusal, and is repeated when this is next emitted.
   */
  constructor(request: ListRequest, load: () => Promise<ListFinder>, retries: Listeners<[]>) {
    request.queryOf(request.query)
    this.loaded = new Promise((resolve) => {
      const attempt = async (): Promise<void> => {
        this.#stop?.()
        try {
          const find = await load()
          if (this.#isClosed) return
          const list = find(request)
          list.subscribe(() => this.#changed.emit())
          this.#show(list, () => list.close())
          resolve(list.loaded)
        } catch (error) {
          if (!this.#isClosed) this.#show({ ...WAITING, refusal: (error as Error).message }, retries.add(attempt))
          resolve()
        }
      }
      void attempt()
    })
  }

  get items(): State['items'] {
    return this.#shown.items
  }

  get isLive(): boolean {
    return this.#shown.isLive
  }

  get refusal(): string | undefined {
    return this.#shown.refusal
  }

  readonly subscribe = (listener: () => void): (() => void) => this.#changed.add(listener)

  close(): void {
    this.#isClosed = true
    this.#changed.clear()
    this.#stop?.()
  }

  #show(state: State, stop: () => void): void {
    this.#shown = state
    this.#stop = stop
    this.#changed.emit()
  }
}
