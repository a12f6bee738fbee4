/**
 * A device that signs out cannot remove itself, because it would know the key that it creates for the others. It
 * announces its departure instead, and the next device to see that removes it.
 */
import type { KeyPair } from '../crypto/key-pair.ts'
import { arrayOf, isText, shape } from '../crypto/shapes.ts'
import { isSignedBy, parseRecord, signRecord } from '../crypto/signed.ts'
import { label } from '../crypto/symmetric.ts'

export interface Departure {
  readonly by: string
  /** The person's current key in each identity that the device leaves. It can join again under a later one. */
  readonly keys: readonly string[]
}

export const DEPARTURE = 'departure:'

const isDeparture = shape({ by: isText, keys: arrayOf(isText) })

export function departureOf(who: string, device: KeyPair, keys: readonly string[]): string {
  return DEPARTURE + signRecord(device, label('departure', who), { by: device.sign, keys } satisfies Departure)
}

/** Skips invalid records. */
export async function readDepartures(who: string, records: readonly string[]): Promise<Departure[]> {
  const departures: Departure[] = []
  for (const record of records) {
    const departure = parseRecord<Departure>(record, isDeparture)
    if (departure && (await isSignedBy(departure.by, label('departure', who), record))) departures.push(departure)
  }
  return departures
}
