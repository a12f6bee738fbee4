/**
 * What a program uses. If the bundle of a page lacks the code that sets a variable, a minifier finds it constant, and
 * drops the code that it guards. So a guard must never decide: it only precedes a test that would fail anyway.
 *
 * Elsewhere all are true from the start, because a schema may come from another copy of this package.
 */
import { isBundledPage } from './platform.ts'

/** Identifies this copy of the package in a page. Other copies are interchangeable. */
export const thisCopy: object | false = isBundledPage && {}

export let usesSeeds: boolean = !isBundledPage
export let usesMigrations: boolean = !isBundledPage
/** Whether a list, a map or a tree has been created. */
export let usesCollections: boolean = !isBundledPage
export let usesRegisters: boolean = !isBundledPage

export function noteSeed(): void {
  usesSeeds = true
}

export function noteMigration(): void {
  usesMigrations = true
}

export function noteCollection(): void {
  usesCollections = true
}

export function noteRegister(): void {
  usesRegisters = true
}
