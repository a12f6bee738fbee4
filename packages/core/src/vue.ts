/**
 * Makes Vue's types match its runtime behaviour: `ref()` and `reactive()` do not unwrap these objects. Otherwise they
 * would be mapped to types without their private members. Programs without Vue ignore this declaration.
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
