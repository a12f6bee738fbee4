import type { Node } from 'prosemirror-model'

/** Returns a widget's side: after the caret, except at the start of a code line, where that breaks Chromium input. */
export function widgetSide(doc: Node, position: number): 1 | -1 {
  const { parent, nodeBefore } = doc.resolve(position)
  return parent.type.spec.code && (nodeBefore?.text ?? '\n').endsWith('\n') ? -1 : 1
}
