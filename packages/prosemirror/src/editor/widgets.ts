import type { Node } from 'prosemirror-model'

/** The side of a widget: behind the user's caret, except where it begins a line of code. Chromium takes no keys before that. */
export function widgetSide(doc: Node, position: number): 1 | -1 {
  const { parent, nodeBefore } = doc.resolve(position)
  return parent.type.spec.code && (nodeBefore?.text ?? '\n').endsWith('\n') ? -1 : 1
}
