/** Arranges the lines of a text as a tree of containers and sections. A section is a heading plus its content. */
import type { Wrapper } from '@joinery/core'
import { keyOf } from './align.ts'
import { addressOf, isBlank, kindOfWrapper } from './block-kinds.ts'
import type { FlatText, Line } from './flat-text.ts'
import type { Sibling } from './siblings.ts'

export interface Part extends Sibling {
  /** The child nodes in the outline. Empty if this node is a single line. */
  readonly children: readonly Part[]
  readonly lines: readonly Line[]
}

export const LINE = 'line'

/** Returns a function that interns strings as short ids, so that keys do not grow with nesting depth. */
export function shortNames(): (text: string) => string {
  const names = new Map<string, string>()
  return (text) => {
    if (!names.has(text)) names.set(text, `${names.size}`)
    return names.get(text) as string
  }
}

/** Builds the outline of a text. Texts that will be compared must share one `nameOf` function. */
export function outlineOf(flat: FlatText, nameOf: (text: string) => string): Part {
  const leaf = (line: Line): Part => {
    const key = nameOf(keyOf(flat, line))
    const label = isBlank(line.block) && addressOf(line.block) === undefined ? undefined : key
    return { kind: LINE, key, label, children: [], lines: [line], clues: () => wordsIn([line]) }
  }
  const branch = (kind: string, children: readonly Part[]): Part => {
    const lines = children.flatMap((child) => child.lines)
    const key = nameOf(`${kind} ${children.map((child) => child.key)}`)
    const first = children[0]?.label
    const clues = () => [...wordsIn(lines), ...wordsIn(lines.slice(0, 1)).map((word) => `first ${word}`)]
    return { kind, key, label: first && nameOf(`${kind}:${first}`), children, lines, clues }
  }
  const partsOf = (lines: readonly Line[], depth: number): Part[] => {
    const parts = groupsOf(lines, depth).map((group) => {
      const wrapper = group[0]?.block.inside[depth]
      return wrapper ? branch(kindOfWrapper(wrapper), partsOf(group, depth + 1)) : leaf(group[0] as Line)
    })
    return inSections(parts, branch)
  }
  return branch('text', partsOf(flat.lines, 0))
}

/** Groups consecutive lines by their container at `depth`. A line without one forms its own group. */
function groupsOf(lines: readonly Line[], depth: number): Line[][] {
  const groups: Line[][] = []
  let open: Wrapper | undefined
  for (const line of lines) {
    const wrapper = line.block.inside[depth]
    if (wrapper !== undefined && wrapper.ref === open?.ref) groups.at(-1)?.push(line)
    else groups.push([line])
    open = wrapper
  }
  return groups
}

const LEVELS = [1, 2, 3, 4, 5, 6]

function levelOf({ kind, lines }: Part): number | undefined {
  const { type, attrs } = (lines[0] as Line).block
  return kind === LINE && type === 'heading' ? (LEVELS.find((level) => level === attrs?.level) ?? 1) : undefined
}

function inSections(parts: readonly Part[], branch: (kind: string, children: Part[]) => Part): Part[] {
  const top: Part[] = []
  const open: { readonly level: number; readonly parts: Part[] }[] = []
  const add = (part: Part): unknown => (open.at(-1)?.parts ?? top).push(part)
  const closeFrom = (level: number): void => {
    for (let last = open.at(-1); last !== undefined && last.level >= level; last = open.at(-1)) {
      open.pop()
      add(branch(`section ${last.level}`, last.parts))
    }
  }
  for (const part of parts) {
    const level = levelOf(part)
    if (level !== undefined) {
      closeFrom(level)
      open.push({ level, parts: [] })
    }
    add(part)
  }
  closeFrom(1)
  return top
}

/** Returns the words and image URLs in the lines, plus word prefixes, which survive most corrections. */
export function wordsIn(lines: readonly Line[]): string[] {
  return lines.flatMap(({ block }) => {
    const sources = [block, ...block.runs.flatMap(({ embed }) => embed ?? [])].flatMap((head) => addressOf(head) ?? [])
    const text = block.runs.map((run) => run.text).join('')
    const words = text.toLowerCase().match(/[\p{L}\p{N}\p{M}]+|\p{S}/gu) ?? []
    const beginnings = words.filter((word) => /^\p{L}/u.test(word)).map((word) => `${word.slice(0, 3)}-`)
    return [...sources, ...words, ...beginnings]
  })
}
