/** Commands for the list buttons. */
import type { NodeType } from 'prosemirror-model'
import { liftListItem, wrapInList } from 'prosemirror-schema-list'
import { AllSelection, type Command, EditorState, Selection, TextSelection } from 'prosemirror-state'

const LISTS = ['bullet_list', 'ordered_list']

/** Wraps the selection in a list of `type`. An existing list is removed if it has that type, or else converted. */
export function toggleList(type: NodeType, item: NodeType): Command {
  return (shown, dispatch) => {
    const state = selectText(shown)
    const depth = listDepth(state)
    if (depth === undefined) return wrapInList(type)(state, dispatch)
    if (isInList(type)(state)) return liftListItem(item)(state, dispatch)
    dispatch?.(state.tr.setNodeMarkup(state.selection.$from.before(depth), type))
    return true
  }
}

/** Returns a predicate for whether the innermost list around the selection has the given type. */
export const isInList =
  (type: NodeType) =>
  (shown: EditorState): boolean => {
    const state = selectText(shown)
    const depth = listDepth(state)
    return depth !== undefined && state.selection.$from.node(depth).type === type
  }

/** Converts select-all to a text selection, because select-all targets the document rather than its list items. */
function selectText(state: EditorState): EditorState {
  const { doc, selection } = state
  if (!(selection instanceof AllSelection)) return state
  return EditorState.create({
    doc,
    selection: TextSelection.between(Selection.atStart(doc).$from, Selection.atEnd(doc).$to),
  })
}

function listDepth({ selection: { $from } }: EditorState): number | undefined {
  for (let depth = $from.depth; depth > 0; depth -= 1) {
    if (LISTS.includes($from.node(depth).type.name)) return depth
  }
  return undefined
}
