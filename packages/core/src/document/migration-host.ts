/** Derives what migrations need from what a client provides. */
import type { Unsent } from '../conversion/batches.ts'
import { joinSuffixes } from './migration-marks.ts'
import {
  type ConversionHost,
  type Migrating,
  type MigrationClient,
  type MigrationPlan,
  type StoredCopy,
  typesOfMigrations,
} from './migration-plan.ts'

export function migrating(plans: readonly MigrationPlan[]): Migrating {
  return { types: typesOfMigrations(plans), incarnationSuffix: joinSuffixes(plans.map(({ suffix }) => suffix)) }
}

export function hostOf<E>(plans: readonly MigrationPlan[], client: MigrationClient<E>): ConversionHost<E> {
  const { replica, types, cipher, send } = client
  const encrypt = async (change: Uint8Array, isHeld?: true) => cipher()?.migration(change, isHeld) ?? change
  return {
    ...client,
    types: types ?? typesOfMigrations(plans),
    submit: async (change, isHeld) => send(await encrypt(change, isHeld)),
    unsent: () => (cipher() ?? replica).unsent?.() as Promise<Unsent>,
    stored: () => (cipher()?.stored().replica ?? replica) as StoredCopy,
    decrypt: async (snapshot) => cipher()?.snapshot(snapshot, true) ?? snapshot,
    encrypt: (change) => encrypt(change, true),
    stash: (edits) => void replica.stash?.([cipher()?.seal(edits) ?? edits]),
  }
}
