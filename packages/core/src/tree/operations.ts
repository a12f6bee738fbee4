/** Base class of `Tree`: internal accessors for its nodes. */
import { CausalContainer } from '../kernel/causal-container.ts'
import * as $ from '../kernel/members.ts'
import type { TreeShape } from '../types/tree-shape.ts'
import type { TreeEdits } from './edits.ts'
import type { TreeJson } from './json.ts'
import type { TreeNodes } from './nodes.ts'

export abstract class TreeOperations extends CausalContainer {
  /** @internal */
  protected abstract readonly [$.nodes]: TreeNodes
  /** @internal */
  protected abstract readonly [$.edits]: TreeEdits
  /** @internal */
  protected abstract readonly [$.treeJson]: TreeJson

  /** The parent-child structure of the nodes. @internal */
  protected get [$.shape](): TreeShape {
    return this[$.nodes].shape
  }

  protected isPresent(id: string): boolean {
    return this[$.nodes].layout.isPresent(id)
  }

  /** Whether a node was deleted directly, rather than only along with an ancestor. @internal */
  protected [$.isDeletedItself](id: string): boolean {
    return !this.isPresent(id) && this[$.nodes].places.isDeleted(id)
  }
}
