/** Lets several holders share what one of them has reserved, until the last has left. */

export interface Reservation {
  release(): void
}

/** Bounds the holders that share a place instead of having their own. */
export interface Allowance {
  readonly holdersMax: number
  /** The most holders, beyond the first of each place, in all places that have this allowance. */
  readonly extraMax: number
  extra: number
}

interface Place<R> {
  readonly reservation: R
  holders: number
}

export interface Hold<R> {
  readonly reservation: R
  /** Idempotent. */
  readonly leave: () => void
}

export class SharedPlaces<R extends Reservation> {
  readonly #allowance: Allowance
  readonly #places = new Map<string, Place<R>>()

  constructor(allowance: Allowance) {
    this.#allowance = allowance
  }

  /** Returns undefined if there is no such place, or if the allowance is used up. */
  join(key: string): Hold<R> | undefined {
    const place = this.#places.get(key)
    const { holdersMax, extra, extraMax } = this.#allowance
    if (place === undefined || place.holders >= holdersMax || extra >= extraMax) return undefined
    this.#allowance.extra += 1
    return this.#hold(key, place)
  }

  /** Adds a place. Others can join it unless the key already has one. */
  add(key: string, reservation: R): Hold<R> {
    const place = { reservation, holders: 0 }
    if (!this.#places.has(key)) this.#places.set(key, place)
    return this.#hold(key, place)
  }

  #hold(key: string, place: Place<R>): Hold<R> {
    let isHeld = true
    place.holders += 1
    const leave = (): void => {
      if (!isHeld) return
      isHeld = false
      place.holders -= 1
      if (place.holders > 0) this.#allowance.extra -= 1
      else {
        if (this.#places.get(key) === place) this.#places.delete(key)
        place.reservation.release()
      }
    }
    return { reservation: place.reservation, leave }
  }
}
