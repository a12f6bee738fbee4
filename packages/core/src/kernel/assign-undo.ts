/** How lists undo an assignment. `json()` fills this in, so that bundles without it do not hold `assign.ts`. */
import type { JsonValue } from '../codec/json.ts'
import type { Inverse } from './container.ts'
import type { ListContent } from './list-content.ts'

export const assignments: { revert?: (list: ListContent<unknown, JsonValue>, inverse: Inverse) => void } = {}
