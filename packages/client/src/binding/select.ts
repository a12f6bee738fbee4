/** Subscriptions to part of a document, by path or by selector function. */
import type { FieldSpecs, JsonValue, OrMap, Path, Rga } from '@joinery/core'
import {
  type BareDoc,
  isPlain,
  type Readable,
  type Selection,
  trackedReader,
  usesCollections,
} from '@joinery/core/internal'

/**
 * Runs a selector now, and again after each change that may concern it.
 * @param start gets the first result, and returns the listener for the later ones.
 */
function follow<R extends object, T>(
  source: Readable<R>,
  selector: Selection<R, T>,
  start: (first: T) => (result: T) => void,
): () => void {
  let reader = trackedReader(source, selector)
  const read = () => (reader ? reader.read() : typeof selector === 'function' && selector(source.root)) as T
  let listener: ((result: T) => void) | undefined = start(read())
  let stop = (reader ?? source).subscribe(update)
  function update(): void {
    if (!listener) return
    if (!reader) {
      // The change may have brought the first list, map or tree.
      reader = trackedReader(source, selector)
      if (reader) {
        stop()
        stop = reader.subscribe(update)
      }
    }
    listener(read())
  }
  return () => {
    listener = undefined
    stop()
  }
}

/** Calls `listener` with the value at `path` whenever it changes. */
export function selectPath<S extends FieldSpecs>(
  source: Readable<object>,
  doc: () => BareDoc<S, JsonValue>,
  path: Path,
  listener: (value: JsonValue | undefined) => void,
): () => void {
  const read = (): JsonValue | undefined => valueAt(doc(), usesCollections ? withIndices(doc(), path) : path)
  // Element ids cannot be tracked, so watch the whole list instead.
  const firstId = path.findIndex(isElementId)
  return follow(source, firstId < 0 ? path : path.slice(0, firstId), () => {
    // Compare serialized values, because the listener may mutate the one it receives.
    let last = JSON.stringify(read())
    return () => {
      const [value, before] = [read(), last]
      last = JSON.stringify(value)
      if (last !== before) listener(value)
    }
  })
}

const isElementId = (step: string | number): step is string => /^\d+@/.test(`${step}`)

/** Replaces the ids of list elements with their current indices. */
function withIndices(doc: Pick<BareDoc, 'find'>, path: Path): Path {
  const steps: (string | number)[] = []
  for (const step of path) {
    steps.push(isElementId(step) ? ((doc.find(steps) as Partial<Rga> | undefined)?.indexOf?.(step) ?? step) : step)
  }
  return steps
}

/** Calls `listener` with the result of `selector` whenever it changes, compared by value. */
export function selectWith<R extends object, T>(
  source: Readable<R>,
  selector: (root: R) => T,
  listener: (value: T) => void,
): () => void {
  return follow(source, selector, (first) => {
    let [last, shown] = [first, shownIn(first)]
    return (value) => {
      const showing = shownIn(value)
      if (isEqual(value, last) && isEqual(showing, shown)) return
      last = value
      shown = showing
      listener(value)
    }
  })
}

const NOTHING: readonly unknown[] = []

/** Returns the JSON of each CRDT container in `value`, to detect changes: containers are mutated in place. */
export function shownIn(value: unknown): readonly unknown[] {
  if (typeof value !== 'object' || value === null) return NOTHING
  if ('toJSON' in value && typeof value.toJSON === 'function') return [value.toJSON()]
  return Array.isArray(value) || isPlain(value) ? Object.values(value).flatMap(shownIn) : NOTHING
}

/** Returns the value at a path of field names, map keys and list indices, or undefined if there is none. */
export function valueAt<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>, path: Path): JsonValue | undefined {
  if (usesCollections && path.some((step, i) => isHiddenKey(doc.find(path.slice(0, i)), step))) return undefined
  const found = path.length === 0 ? doc : doc.find(path)
  if (found !== undefined) return found.toJSON()
  const [above, last] = [path.slice(0, -1), path.at(-1) as string | number]
  // A node's `children` exist only in the JSON of the whole tree.
  const node = usesCollections && last === 'children' ? doc.find(above) : undefined
  return memberOf(node ? node.path().reduce(memberOf, doc.toJSON()) : valueAt(doc, above), last)
}

function memberOf(value: JsonValue | undefined, key: string | number): JsonValue | undefined {
  if (value === null || typeof value !== 'object' || !Object.hasOwn(value, key)) return undefined
  return (value as { readonly [key: string | number]: JsonValue })[key]
}

/** Whether a map hides `key` because a deletion left its record incomplete. `find` does not check this. */
const isHiddenKey = (parent: object | undefined, key: string | number): boolean =>
  parent !== undefined && 'getLww' in parent && !(parent as OrMap).has(`${key}`)

/** Deep equality for plain data. Other values, such as containers, are compared by identity. */
export function isEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true
  if (Array.isArray(a)) return Array.isArray(b) && a.length === b.length && a.every((each, i) => isEqual(each, b[i]))
  if (!isPlain(a) || !isPlain(b)) return false
  const keys = Object.keys(a)
  if (keys.length !== Object.keys(b).length) return false
  return keys.every((key) => Object.hasOwn(b, key) && isEqual(a[key], b[key]))
}
