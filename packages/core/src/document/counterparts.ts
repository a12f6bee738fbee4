/**
 * Finds the content of a seed in a document that began with another one, so that edits of it can be repeated there.
 * Keys and chosen ids are the same in both. Elements, words and generated ids are paired by their content.
 */
import { isSameJson } from '../codec/difference.ts'
import type { JsonValue } from '../codec/json.ts'
import { isScalar } from '../codec/json-shapes.ts'
import type { Anchoring } from '../kernel/container.ts'
import { matchElements, unmoved } from '../kernel/match-elements.ts'
import * as $ from '../kernel/members.ts'
import type { Counterparts, Target } from '../kernel/repeat-types.ts'
import * as tags from '../types/tag-numbers.ts'

/** What is compared, with the ids of its units if it is a word, or else with its own id. */
type Part = readonly [content: JsonValue, ...ids: string[]]

/** A word, or one character of a script without spaces, with the spaces behind it. */
const WORD = /([\w\xc0-\u1fff]+|.) */gsu

/** All seeds draw the same ids for nodes, edges and formats, which end with the short name of their provisional author. */
const GENERATED = /(^|\/)\w+\.33vrtsl1mx$/

/** Ids that a seed or a migration has made. */
const SEEDED = /@joinery:|\.33vrtsl1mx$/

/** The parameters are the roots of a document with only the seed, of the same after edits, and of the other one. */
export function counterpartsOf([seed, edited, other]: readonly Target[], anchoring?: Anchoring): Counterparts {
  const ids = new Map<string, string>()
  // A generated id without a counterpart must not name something else.
  const nameOf = (name: string): string => name.replace(/[^/]+/g, (id) => ids.get(id) ?? id.replace(GENERATED, '$&0'))
  const renamed: Counterparts['renamed'] = (value, at) =>
    JSON.parse(JSON.stringify(at ? (anchoring?.renamed(at, (id) => ids.get(id)) ?? value) : value), (_, each) =>
      typeof each === 'string' ? nameOf(each) : each,
    )

  /** @param remaining the ids that the edits have not deleted. */
  function pair(own: Part[], theirs: Part[], remaining: string[], isText?: boolean): void {
    const stays = new Set(remaining)
    // At first in order among seeded parts. Then among all that are left: people may have moved one, and another
    // device may have brought one from this seed.
    for (const isFirst of [true, false]) {
      const taken = new Set(own.map((part) => ids.get(part.at(-1) as string)))
      const from = own.filter((part) => !ids.has(part.at(-1) as string))
      const to = theirs.filter((part) => (isFirst ? SEEDED.test(part[1] as string) : !taken.has(part.at(-1) as string)))
      const origins = matchElements(
        from.map(([content]) => content),
        to.map(([content]) => content),
      )
      for (const i of isText ? unmoved(origins) : origins.keys()) {
        const [a, b] = [from[origins[i]?.from as number], to[i] as Part]
        if (!a) continue
        // What a person has made may resemble a seeded part by chance, so it has to be equal.
        const mustBeEqual = isScalar(b[0]) || !SEEDED.test(b[1] as string)
        const isGuess = origins[i]?.replaces || (mustBeEqual && !isSameJson(a[0], b[0]))
        if (isGuess && (isText || !isFirst)) continue
        for (const [j, id] of a.entries() as Iterable<[number, string]>) {
          const other = b[j] as string | undefined
          // Nothing is deleted on a guess.
          if (j && other && (stays.has(id) || (!isGuess && SEEDED.test(other)))) ids.set(id, other)
        }
      }
    }
    // What was typed at the end stays there.
    const [end, other] = [own, theirs].map((parts) => parts.at(-1)?.at(-1)) as [string, string | undefined]
    if (isText && other && stays.has(end) && !ids.has(end)) ids.set(end, other)
  }

  function visit(was: Target | undefined, is: Target | undefined, to: Target | undefined): void {
    const tag = was?.[$.tag] as number
    if (!was || to?.[$.tag] !== tag || tag < tags.ormap) return
    if (is?.[$.tag] !== tag) is = undefined
    if (tag === tags.text) pair(wordsOf(was), wordsOf(to), is?.ids() ?? [], true)
    else if (tag === tags.rga) {
      pair(elementsOf(was), elementsOf(to), is?.ids() ?? [])
      const at = (list: Target | undefined, id: string) => list?.[$.find](list.indexOf(id) ?? -1)
      for (const id of was.ids()) {
        // The seed itself has stored provisional ids.
        ids.set(id.replace(/~.*/, '~----------------'), nameOf(id))
        visit(at(was, id), at(is, id), at(to, nameOf(id)))
      }
    } else {
      const generated = (at: Target, isOwn?: boolean): Part[] =>
        keysOf(at)
          .filter((key) => GENERATED.test(key))
          .map((key) => {
            // The key of an edge begins with its ends.
            const start = key.lastIndexOf('/') + 1
            const value = at[$.find](key) as Target
            const content = anchoring?.renamed(value, (id) => (isOwn ? ids.get(id) : id)) ?? value.toJSON()
            return [{ [isOwn ? nameOf(key.slice(0, start)) : key.slice(0, start)]: content }, key.slice(start)]
          })
      pair(generated(was, true), generated(to), is ? generated(is).map(([, id]) => id as string) : [])
      // Backwards, so that a text comes before its formats, and nodes before their edges.
      for (const key of keysOf(was).reverse()) visit(was[$.find](key), is?.[$.find](key), to[$.find](nameOf(key)))
    }
  }

  visit(seed, edited, other)
  return { ids, nameOf, renamed }
}

function keysOf(at: Target): string[] {
  return at[$.tag] === tags.tree ? Array.from(at, ({ id }) => id) : Object.keys(at.toJSON() as object)
}

function elementsOf(list: Target): Part[] {
  const ids = list.ids()
  return (list.toJSON() as JsonValue[]).map((content, i) => [content, ids[i] as string])
}

/** What people have typed into the words of a seed is left out. */
function wordsOf(text: Target): Part[] {
  const all = text.ids()
  const isShown = (_: string, i: number): boolean => SEEDED.test(all[i] as string)
  const ids = all.filter(isShown)
  return Array.from(`${text}`.split('').filter(isShown).join('').matchAll(WORD), ({ 0: whole, 1: word, index }) => [
    word as string,
    ...ids.slice(index, index + whole.length),
  ])
}
