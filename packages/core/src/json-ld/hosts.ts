/** Access to linked data for servers and commands, which have no schema. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import * as tags from '../types/tag-numbers.ts'
import { type Dataset, propertiesIn, splitKey } from './dataset.ts'
import { flatten } from './flatten.ts'
import { planMerge } from './import.ts'
import { hostedLinkedData, type LinkedData, storedOf } from './linked-data.ts'
import { distinct, without } from './property.ts'
import { obeys } from './rules.ts'
import { FIELD, type Stored } from './stored.ts'
import type { Term } from './terms.ts'
import type { LinkedDataJson } from './types.ts'

/**
 * Returns the handle for a container from `doc.find(path)`, or undefined if it holds no linked data. To create a field,
 * use the spec `hostedLinkedData()`.
 */
export function linkedDataIn(container: Container | undefined): LinkedData | undefined {
  const isLinked = container?.[$.tag] === tags.struct && container[$.find]?.(FIELD, tags.ormap) !== undefined
  return isLinked ? hostedLinkedData().handle(container) : undefined
}

const NAMES_SHOWN_MAX = 3

/**
 * Returns warnings about what an import would do that its user may not expect.
 * @param merges whether the file is passed to `merge`, rather than to `set` or `replace`.
 */
export function reviewImport(data: LinkedData, value: LinkedDataJson, merges: boolean): string[] {
  const stored = storedOf(data)
  const { file, changes } = merges ? planMerge(stored, value) : { file: flatten(value), changes: new Map() as Dataset }
  const doubled = [...propertiesIn(changes)].filter(([key, predicate, terms]) => {
    const keepsOthers = without(terms, file.get(key)?.get(predicate) ?? []).length > 0
    return keepsOthers && stored.property(key, predicate).rule === undefined
  })
  return [
    ...warning('the file has several values where the application shows only one', surplusIn(stored, file)),
    ...warning('values that the file lacks stay beside its own, unless you replace its subjects', doubled),
  ]
}

type Found = [key: string, predicate: string, terms: Term[]]

function surplusIn(stored: Stored, file: Dataset): Found[] {
  return [...propertiesIn(file)].filter(([key, predicate, terms]) => {
    const rule = terms.length > 1 && stored.property(key, predicate).rule
    return rule && !obeys(rule, distinct(terms))
  })
}

function warning(problem: string, found: readonly Found[]): string[] {
  const names = found.slice(0, NAMES_SHOWN_MAX).map(([key, predicate]) => `${predicate} of ${splitKey(key)[1]}`)
  const more = found.length > names.length ? ` and ${found.length - names.length} more` : ''
  return found.length === 0 ? [] : [`${problem}: ${names.join(', ')}${more}`]
}
