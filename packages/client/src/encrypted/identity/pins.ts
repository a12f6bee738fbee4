/**
 * Pins are encrypted notes in the person's own list, so all their devices have them, also after a recovery. A removed
 * device can still seal pins with an earlier key, so each new key lists those that it takes over.
 */

import { toText } from '../crypto/base64url.ts'
import type { KeyPair } from '../crypto/key-pair.ts'
import { arrayOf, isText, shape } from '../crypto/shapes.ts'
import { digest, openJson, sealJson } from '../crypto/symmetric.ts'
import type { Listing } from './directory.ts'
import { earlierSeeds, type Identity, itemsOf } from './identity-log.ts'

/** An identity, and one of its keys. */
export interface KnownKey {
  readonly identity: string
  readonly sign: string
}

interface StoredPin extends KnownKey {
  readonly who: string
  /** Counts the pins of this person, so that the server cannot reorder them. */
  readonly number: number
}

interface Pin extends StoredPin {
  readonly id: string
  /** False if a removed device may have made the pin. It can then refuse an identity, but not vouch for one. */
  readonly isConfirmed: boolean
}

interface PinOwner {
  readonly listing: Listing
  readonly keys: readonly KeyPair[]
}

const PREFIX = 'contact:'
const ID_LENGTH = 22
/** Keeps an identity entry small, so that a stolen device cannot prevent its removal by adding pins. */
const CONFIRMED_MAX = 1_000
const isPin = shape({ who: isText, identity: isText, sign: isText, number: Number.isFinite })

/** Returns whether `identity` is the known one, and has not been rolled back to an earlier key. */
export function continues(identity: Identity | undefined, known: KnownKey | undefined): boolean {
  return known !== undefined && identity?.root === known.identity && identity.generations.includes(known.sign)
}

export function pinOf(owner: PinOwner, who: string): Pin | undefined {
  return pinsOf(owner).get(who)
}

/** Returns the ids of the pins that a new key takes over. */
export function confirmedPins(owner: PinOwner): string[] {
  return [...pinsOf(owner).values()].flatMap(({ id, isConfirmed }) => (isConfirmed ? id : [])).slice(0, CONFIRMED_MAX)
}

/** Returns the list item that pins an identity, unless it is pinned already. */
export function nextPin(owner: PinOwner, { who, root, key }: Identity): string | undefined {
  const [known, own] = [pinOf(owner, who), owner.keys.at(-1)]
  if (own === undefined || (known?.isConfirmed && known.identity === root && known.sign === key.sign)) return undefined
  const pin: StoredPin = { who, identity: root, sign: key.sign, number: (known?.number ?? 0) + 1 }
  return PREFIX + sealJson(own.seed, 'contact', pin)
}

/** Returns each contact's pin. A confirmed one wins, then that of the later key, then the higher number. */
export function pinsOf(owner: PinOwner): Map<string, Pin> {
  const [texts, takenOver] = [itemsOf(PREFIX, owner.listing.list), takenOverBySeed(owner)]
  const pins = owner.keys.flatMap(({ seed }) => {
    const opened = texts.flatMap((text) => {
      const pin = openJson<StoredPin>(seed, 'contact', text, isPin)
      if (pin === undefined) return []
      const id = digest(text).slice(0, ID_LENGTH)
      return { ...pin, id, isConfirmed: takenOver.get(toText(seed))?.includes(id) ?? true }
    })
    return opened.sort((a, b) => a.number - b.number)
  })
  return new Map(pins.sort((a, b) => Number(a.isConfirmed) - Number(b.isConfirmed)).map((pin) => [pin.who, pin]))
}

/** Maps each replaced seed to the pins that its latest successor lists. */
function takenOverBySeed({ listing, keys }: PinOwner): Map<string, string[] | undefined> {
  return new Map(
    keys.flatMap((pair) => {
      const key = listing.identities.find((each) => each.key.sign === pair.sign)?.key
      if (key === undefined) return []
      const ids = openJson<string[]>(
        pair.seed,
        'contacts',
        typeof key.contacts === 'string' ? key.contacts : '',
        arrayOf(isText),
      )
      return earlierSeeds(pair, key).map((seed) => [seed, ids] as const)
    }),
  )
}
