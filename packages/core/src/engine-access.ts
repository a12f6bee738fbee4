/** What other packages read from containers beyond their public members. None of it changes a container. */
import type { Container } from './kernel/container.ts'
import * as $ from './kernel/members.ts'
import type { Path } from './kernel/patch.ts'
import type { RichText } from './rich/rich-text.ts'
import type { Rga } from './types/rga.ts'
import type { Text } from './types/text.ts'

/** The number of a container's type, as in `tags`. */
export function tagOf(container: Container): number {
  return container[$.tag]
}

/** Whether nothing was ever written in a container. */
export function isUnwritten(container: Container): boolean {
  return container[$.isBottom]()
}

/** The container that shows under a field name, key, index or node id; undefined if there is none. */
export function childOf(container: Container, step: string | number): Container | undefined {
  return container[$.find]?.(step)
}

/** The ids of a range of a list or text, by default all of it, as runs of consecutive ids. */
export function idRunsOf(
  sequence: Rga | Text,
  position?: number,
  count?: number,
): (readonly [first: string, count: number])[] {
  return sequence[$.idRuns](position, count)
}

/** The path of the text that holds the characters of a rich text. */
export function textPathOf(rich: RichText): Path {
  return rich[$.parts].text.path()
}
