/**
 * Reads the tombstones with which format 1 kept a deleted node deleted, since a concurrent edit would have brought back
 * a fragment of it.
 *
 * The tombstone takes the place of one of the node's values. A writer that creates the node again overwrites or removes
 * it, even one that knows no tombstones, whereas a concurrent edit leaves it alone.
 */
import { isObject } from '../../../codec/json-shapes.ts'
import type { OrMap } from '../../../types/or-map.ts'
import { writesOf } from '../entries.ts'
import { TYPE } from '../terms.ts'

const TOMBSTONE = false
const isTypeKey = (key: string): boolean => key.startsWith(`${TYPE}\t`)

/** Whether the node has a tombstone, and nobody has added that value again or given an untyped node a type. */
export function isDeleted(node: OrMap, keys: readonly string[]): boolean {
  const suspects = [...keys.filter((key) => node.getLww(key) === TOMBSTONE), ...node.contested()]
  return suspects.some((key) => {
    if (!isTypeKey(key) && keys.some(isTypeKey)) return false
    const values = key.includes('\t') ? writesOf(node, key).map(({ value }) => value) : []
    return values.includes(TOMBSTONE) && values.every((value) => value === TOMBSTONE || isReplacement(value))
  })
}

const isReplacement = (value: unknown): boolean => isObject(value) && value.replaces === true
