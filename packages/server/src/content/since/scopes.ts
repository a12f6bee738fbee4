/** A scope is a part of a document that an edit affects. Edits with disjoint scopes can be applied in any order. */
import { type Container, type Doc, type JsonValue, OrMap, Rga, Struct, Tree } from '@joinery/core'
import { isArray, isObject, type JsonObject, placeOf } from '@joinery/core/internal'
import type { DocumentType, Operation } from '@joinery/sync'
import { childAt, tokensOf } from '../records/pointers.ts'
import { pointersOf } from '../records/typed-values.ts'
import { editsOf, stepOf } from './edits.ts'
import { innermost, stepsOf } from './whole-values.ts'

/** A final path step that denotes the order of a list or tree, excluding the content of its elements. */
const ORDER = null

export interface Scope {
  /** The path from the document root, with element ids instead of indices. */
  readonly path: readonly (string | null)[]
  /** The container at this path in the version at `since`. */
  readonly found?: Container | undefined
  /** The element orders that the path depends on: one scope for each list that it addresses by index. */
  readonly counted: readonly Scope[]
  /** Whether the edit affects some descendant of this path that cannot be determined in advance. */
  readonly isVague?: boolean
}

/** Returns the parts of a document that an operation will affect. Call it before applying the operation. */
export function scopesIn(doc: Doc, type: DocumentType, op: Operation): Scope[] {
  const scopes = new Scopes(doc, type)
  return editsOf(op).flatMap((edit) => scopes.of(edit))
}

export class Scopes {
  readonly #root: Scope
  readonly #type: DocumentType
  /** Lists whose indices have been changed by earlier edits of the request. */
  readonly #reordered = new Set<Container | undefined>()

  constructor(past: Doc, type: DocumentType) {
    this.#root = { path: [], found: past.find([]), counted: [] }
    this.#type = type
  }

  /** Returns the parts of the document that an edit affects. Must be called in edit order. */
  of(edit: Operation): Scope[] {
    const target = stepsOf(this.#type, edit).reduce<Scope>((at, step) => this.#below(at, step), this.#root)
    const [op, step] = [innermost(edit), stepOf(edit)]
    if (target.isVague) return [target]
    // Reverse the pointers, so that the scope of `from` precedes that of `path`.
    if (step !== undefined)
      return pointersOf(step)
        .reverse()
        .flatMap((pointer, index) => this.#ofPointer(target, pointer, step, index === 0 && pointer === step.from))
    if (target.found instanceof Rga) return this.#inList(target, op)
    if (target.found instanceof Tree)
      return op.type === 'restore' ? [target] : this.#inTree(target, op.id, op.type === 'delete')
    const names = namesIn(op)
    const tree = target.found && placeOf(target.found).parent
    if (tree instanceof Tree && names.includes('children')) {
      return this.#inTree({ ...target, path: target.path.slice(0, -1), found: tree }, target.path.at(-1), true)
    }
    return names.length === 0 ? [target] : names.map((name) => this.#below(target, name))
  }

  #below(at: Scope, step: JsonValue): Scope {
    const { path, found, counted } = at
    if (at.isVague) return at
    if (typeof step === 'string') return { path: [...path, step], found: childAt(found, step), counted }
    const isKnown = found instanceof Rga && !this.#reordered.has(found) && found.get(step as number) !== undefined
    if (!isKnown) return { ...at, isVague: true }
    return this.#below({ ...at, counted: [...counted, orderOf(at)] }, found.idAt(step as number))
  }

  #ofPointer(map: Scope, pointer: string, { op }: JsonObject, isSource: boolean): Scope[] {
    let [parent, at]: [Scope | undefined, Scope] = [undefined, map]
    for (const token of tokensOf(pointer)) {
      const hasParts = at === map || [OrMap, Rga, Struct].some((type) => at.found instanceof type)
      if (at.isVague || !hasParts) return [{ ...at, isVague: true }]
      parent = at
      at = this.#below(at, at.found instanceof Rga ? Number(token) : token)
    }
    const keepsOrder = op === 'test' || op === 'replace' || (op === 'copy' && isSource)
    if (!(parent?.found instanceof Rga) || keepsOrder) return [at]
    this.#reordered.add(parent.found)
    return op === 'remove' || isSource ? [at, orderOf(parent)] : [orderOf(parent)]
  }

  #inList(list: Scope, { type, id, ids, index = null, count = 1 }: Operation): Scope[] {
    const deleted = isArray(ids) ? ids : [count === 1 ? index : null]
    const named = type === 'delete' ? deleted : id === undefined ? [] : [id]
    const scopes = named.map((step) => this.#below(list, step))
    this.#reordered.add(list.found)
    return [...scopes, orderOf(list)]
  }

  #inTree(at: Scope, id: JsonValue | undefined, isDeep: boolean): Scope[] {
    const tree = at.found as Tree
    const ids = typeof id === 'string' ? [id] : []
    for (const each of isDeep ? ids : [])
      for (const child of tree.has(each) ? tree.children(each) : []) ids.push(child.id)
    return [...ids.map((each) => this.#below(at, each)), orderOf(at)]
  }
}

const orderOf = ({ path, counted }: Scope): Scope => ({ path: [...path, ORDER], counted })

/** Returns the map keys or record fields that an operation targets. */
function namesIn({ type, key, value, values }: Operation): string[] {
  if (typeof key === 'string') return [key]
  const members = type === 'merge' ? value : type === 'set' ? values : undefined
  return isObject(members) ? Object.keys(members) : []
}
