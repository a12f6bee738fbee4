/** Hook for undoing a list assignment. Set by the types that assign, so other bundles omit `assign.ts`. */
import type { JsonValue } from '../../codec/json.ts'
import type { Inverse } from '../container.ts'
import type { ListContent } from './list-content.ts'

export const assignments: { revert?: (list: ListContent<unknown, JsonValue>, inverse: Inverse) => void } = {}
