import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import type { Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'

/**
 * Returns the field names, keys and ids on the paths that an edit changed. Returns undefined if the patches are
 * inconclusive: list indices shifted afterwards, a tree's structure changed, or nothing visible changed.
 */
export function stepsIn(
  after: { find(path: Path): Container | undefined },
  patches: readonly Patch[],
): ReadonlySet<string> | undefined {
  const steps = new Set<string>()
  const lists = new Set<string>()
  for (const { type, path } of patches) {
    if (type === 'insert' || type === 'delete') {
      const isTree = (after.find(path)?.[$.tag] ?? tags.tree) === tags.tree
      if (isTree || lists.has(JSON.stringify(path))) return undefined
    }
    for (const [i, step] of path.entries()) {
      const name = typeof step === 'string' ? step : idOf(after.find(path.slice(0, i + 1)) as Target | undefined, step)
      if (name === undefined) return undefined
      if (name !== step) lists.add(JSON.stringify(path.slice(0, i)))
      steps.add(name)
    }
  }
  return steps.size > 0 ? steps : undefined
}

/** Returns the id of a tree node, or of the list element at `index`. */
function idOf(element: Target | undefined, index: number): string | undefined {
  const { parent, step } = element?.[$.place] ?? {}
  return typeof step === 'number' ? (parent as unknown as Target).idAt(index) : step
}
