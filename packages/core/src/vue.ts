/**
 * Tells the types of Vue what it does at run time: `ref()` and `reactive()` leave these objects as they are. Otherwise
 * they would map them to types without their private members. Programs without Vue ignore this declaration.
 */
import type { SchemaDoc } from './document/doc.ts'
import type { Graph } from './document/graph.ts'
import type { Json } from './document/json-values.ts'
import type { UndoManager } from './document/undo-manager.ts'
import type { Container } from './kernel/container.ts'
import type { RichText } from './rich/rich-text.ts'

// @ts-expect-error Vue is not a dependency.
declare module '@vue/reactivity' {
  interface RefUnwrapBailTypes {
    joinery:
      | Pick<Container, 'takeDelta' | 'observedReset'>
      | Pick<SchemaDoc, 'changesSince' | 'versionHash'>
      | Json<object>
      | Graph<unknown, unknown>
      | RichText
      | UndoManager
  }
}
