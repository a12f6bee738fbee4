/** A list with `search`. All of its work is in code that loads on demand. */
import { Watched } from '../../client/listeners.ts'
import type { AnyList } from '../device-lists.ts'
import type { SearchRequest, SearchState } from './types.ts'

export class SearchList implements AnyList {
  readonly loaded: Promise<void>
  #state: SearchState = { items: [], isLive: false, refusal: undefined, search: undefined }
  readonly #watched = new Watched(() => this.#state)
  #run: { close(): void } | 'loading' | 'closed' = 'loading'

  constructor(request: SearchRequest) {
    this.loaded = new Promise((resolve) => {
      const show = (changes: Partial<SearchState>, isLoaded?: boolean): void => {
        this.#state = { ...this.#state, ...changes }
        this.#watched.touch()
        if (isLoaded) resolve()
      }
      import('./search-run.ts')
        .then(({ SearchRun }) => {
          if (this.#run === 'loading') this.#run = new SearchRun(request, show)
        })
        .catch(({ message }: Error) => show({ refusal: message }, true))
    })
  }

  get items(): SearchState['items'] {
    return this.#state.items
  }

  get isLive(): boolean {
    return this.#state.isLive
  }

  get refusal(): string | undefined {
    return this.#state.refusal
  }

  get search(): SearchState['search'] {
    return this.#state.search
  }

  readonly subscribe = (listener: () => void): (() => void) => this.#watched.listen(listener)

  close(): void {
    if (typeof this.#run === 'object') this.#run.close()
    this.#run = 'closed'
    this.#watched.clear()
  }
}
