/** The elementary operations of a tree as a container. They leave the checks of their arguments to the caller. */
import type { JsonValue } from '../codec/json.ts'
import { refuse } from '../errors.ts'
import { CausalContainer } from '../kernel/causal-container.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { retired } from '../kernel/retired.ts'
import * as limits from '../limits.ts'
import { depthOf, type TreeNode, type TreeShape } from '../types/tree-shape.ts'
import type { TreeEdits } from './edits.ts'
import type { TreeJson } from './json.ts'
import type { TreeNodes } from './nodes.ts'

// Operations of earlier releases that the engine no longer has.
for (const name of ['addRecord', 'conceal', 'markDeleted', 'putAnywhere']) retired(name)

export abstract class TreeOperations extends CausalContainer {
  /** @internal */
  protected abstract readonly [$.nodes]: TreeNodes
  /** @internal */
  protected abstract readonly [$.edits]: TreeEdits
  /** @internal */
  protected abstract readonly [$.treeJson]: TreeJson

  /** Who stands below whom. @internal */
  protected get [$.shape](): TreeShape {
    return this[$.nodes].shape
  }

  /** Runs an operation, and then finds the places of the nodes that it has changed. @internal */
  protected [$.settling](operation: () => void): void {
    this[$.nodes].layout.settling(operation)
  }

  /** A node with everything below it, as plain data. @internal */
  protected [$.nodeJson](node: TreeNode): JsonValue {
    return this[$.treeJson].of(node)
  }

  /** The content of a node, deleted or not. @internal */
  protected [$.recordOf](id: string): Container | undefined {
    return this[$.nodes].slotOf(id)?.child
  }

  protected isPresent(id: string): boolean {
    return this[$.nodes].layout.isPresent(id)
  }

  /** Whether a node was deleted itself, and not only with one above it. @internal */
  protected [$.isDeletedItself](id: string): boolean {
    return !this.isPresent(id) && this[$.nodes].places.isDeleted(id)
  }

  /** @deprecated Not part of the public API. */
  declare protected markDeleted: (id: string, isDeleted: boolean) => void

  /** Refuses a parent that is too deep for another node below it. @internal */
  protected [$.checkDepth](parent: TreeNode): void {
    if (depthOf(parent) >= limits.treeDepthMax) refuse('CORE_LIMIT_EXCEEDED', 'above limits.treeDepthMax')
  }

  /** Makes a node, and returns its content, which `write` has filled. @internal */
  protected [$.makeNode](
    id: string,
    parent: TreeNode,
    before: TreeNode | undefined,
    write: (record: Container) => void,
  ): Container {
    return this[$.edits].create(id, parent, before, write)
  }

  /** Moves a node below another one, which is not below it. @internal */
  protected [$.moveNode](node: TreeNode, parent: TreeNode, before?: TreeNode, former?: number): void {
    this[$.edits].move(node, parent, before, former)
  }

  /** Writes again where nodes stand that gave way to concurrent moves. @internal */
  protected [$.confirmPlaces](): void {
    this[$.nodes].confirmPlaces()
  }

  /** Removes the content and the places of one node or several. @internal */
  protected [$.erase](ids: string | readonly string[]): void {
    this[$.nodes].erase([ids].flat())
  }
}
