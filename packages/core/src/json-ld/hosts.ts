/** Access to linked data for servers and commands, which have no schema. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import * as tags from '../types/tag-numbers.ts'
import { type LinkedData, linkedData } from './linked-data.ts'
import { FIELD } from './stored.ts'

/**
 * Returns the handle for a container from `doc.find(path)`, or undefined if it holds no linked data. To create a field,
 * use the spec `linkedData()`, which needs no options.
 */
export function linkedDataIn(container: Container | undefined): LinkedData | undefined {
  const isLinked = container?.[$.tag] === tags.struct && container[$.find]?.(FIELD, tags.ormap) !== undefined
  return isLinked ? linkedData().handle(container) : undefined
}
