/** A subscriber that maintains a JSON copy of a document from patches alone. It must match the document's value. */
import type { JsonValue, Patch } from '@joinery/core'

type Node = { [key: string]: Tree } | Tree[]
type Tree = Node | JsonValue

/** Maintains a JSON copy of a document from its patches alone, to check that they reproduce its value. */
export class Mirror {
  #root: Tree

  constructor(json: JsonValue) {
    this.#root = clone(json)
  }

  /** Returns the value after all patches so far. */
  toJSON(): JsonValue {
    return this.#root as JsonValue
  }

  /** Applies the patches of one event, in order. */
  apply(patches: readonly Patch[]): void {
    for (const patch of patches) {
      this.#root = patched(this.#root, patch, 0)
    }
  }
}

/** Applies a patch to `tree`, the value reached after `depth` segments of the patch's path. */
function patched(tree: Tree | undefined, patch: Patch, depth: number): Tree {
  const step = patch.path[depth]
  if (step === undefined) return changed(tree, patch)
  if (typeof step === 'number') {
    const list = tree as Tree[]
    if (!Array.isArray(list) || list[step] === undefined)
      throw new Error(`the patch targets a list item that is not there: ${JSON.stringify(patch)}`)
    list[step] = patched(list[step], patch, depth + 1)
    return list
  }
  const node = (tree ?? {}) as { [key: string]: Tree }
  if (patch.type === 'unset' && depth === patch.path.length - 1) delete node[step]
  else Object.defineProperty(node, step, { value: patched(own(node, step), patch, depth + 1), ...OPEN })
  return node
}

const OPEN = { enumerable: true, configurable: true, writable: true } as const

function own(node: { [key: string]: Tree }, key: string): Tree | undefined {
  return Object.hasOwn(node, key) ? node[key] : undefined
}

function changed(tree: Tree | undefined, patch: Patch): Tree {
  switch (patch.type) {
    case 'set':
      return clone(patch.value)
    case 'add':
      return [...((tree ?? []) as Tree[]), clone(patch.elem)]
    case 'remove':
      return withoutOne(tree as Tree[], JSON.stringify(patch.elem))
    case 'insert':
      return spliced(tree, patch.index, 0, patch.value)
    case 'delete':
      return spliced(tree, patch.index, patch.count, typeof tree === 'string' ? '' : [])
    case 'unset':
      throw new Error('the root cannot be unset')
  }
}

function withoutOne(list: readonly Tree[], elem: string): Tree[] {
  const at = list.findIndex((item) => JSON.stringify(item) === elem)
  if (at < 0) throw new Error(`the patch removes an element that is not there: ${elem}`)
  return list.filter((_, i) => i !== at)
}

function spliced(tree: Tree | undefined, index: number, count: number, value: JsonValue): Tree {
  if (typeof value === 'string') {
    const text = (tree ?? '') as string
    if (index + count > text.length) throw new Error(`patch ${index}+${count} goes beyond text length ${text.length}`)
    return text.slice(0, index) + value + text.slice(index + count)
  }
  const list = [...((tree ?? []) as Tree[])]
  if (index + count > list.length) throw new Error(`patch ${index}+${count} goes beyond list length ${list.length}`)
  list.splice(index, count, ...(clone(value) as Tree[]))
  return list
}

function clone(json: JsonValue): Tree {
  return JSON.parse(JSON.stringify(json)) as Tree
}
