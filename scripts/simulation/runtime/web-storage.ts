import { LocalStorage } from '../../../packages/client/test/support/local-storage.ts'
import { scheduler } from './scheduler.ts'

/** `localStorage` or `sessionStorage`. Browsers do not flush them, so a power cut returns them to an earlier state. */
export class WebStorage {
  isFull = false
  readonly #items = new LocalStorage()
  #earlier: object[] = []

  readonly global = new Proxy(this.#items, {
    set: (items, key, text) => {
      if (this.isFull) throw new DOMException('the quota is exceeded', 'QuotaExceededError')
      this.#earlier.push({ ...items })
      return Reflect.set(items, key, text)
    },
    deleteProperty: (items, key) => {
      this.#earlier.push({ ...items })
      return Reflect.deleteProperty(items, key)
    },
  })

  cutPower(): void {
    const surviving = this.#earlier[scheduler.random.below(this.#earlier.length + 1)]
    this.#earlier = []
    if (surviving === undefined) return
    for (const key of Object.keys(this.#items)) this.#items.removeItem(key)
    Object.assign(this.#items, surviving)
  }
}
