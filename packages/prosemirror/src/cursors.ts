/** Remote users' carets and selections in a rich text. */
import { type CaretPlace, type CaretPresence, type CaretUser, caretSender, caretsOf } from '@joinery/core/carets'
import { fieldHash, partsOf } from '@joinery/core/internal'
import { type EditorState, Plugin, PluginKey, TextSelection } from 'prosemirror-state'
import { Decoration, DecorationSet, type EditorView } from 'prosemirror-view'
import { attached } from './editor/attachment.ts'
import { readCaret } from './editor/read-caret.ts'
import { widgetSide } from './editor/widgets.ts'

const key = new PluginKey<DecorationSet>('joinery-cursors')

/** Shows remote users' carets and publishes the local caret. Requires `richTextPlugin` in the same editor. */
export function cursorsPlugin(presence: CaretPresence, user: CaretUser): Plugin<DecorationSet> {
  return new Plugin<DecorationSet>({
    key,
    state: {
      init: () => DecorationSet.empty,
      apply: (tr, shown) => (tr.getMeta(key) as DecorationSet | undefined) ?? shown.map(tr.mapping, tr.doc),
    },
    props: { decorations: (state) => key.getState(state) },
    view(view) {
      // Initially true, so that existing carets are drawn as soon as the editor's content loads.
      let isMissing = true
      const show = (): void => {
        if (view.isDestroyed) return
        readCaret(view)
        const shown = decorations(view, presence)
        // A remote caret may arrive before the text it points into. If so, retry after the next document change.
        isMissing = shown.length < presence.others.size
        view.dispatch(view.state.tr.setMeta(key, DecorationSet.create(view.state.doc, shown)))
      }
      const end = presence.subscribe(show)
      if (presence.others.size > 0) queueMicrotask(show)
      const send = caretSender(presence, user)
      const tell = (): void => send(view.editable && view.hasFocus() ? placeOf(view) : undefined)
      return {
        update(_, before) {
          tell()
          if (before.doc === view.state.doc) return
          // Also redraw if carets have disappeared: replacing a block removes the decorations in it.
          if (isMissing || countIn(view.state) < countIn(before)) queueMicrotask(show)
        },
        destroy() {
          end()
          send.close()
        },
      }
    },
  })
}

const countIn = (state: EditorState): number => key.getState(state)?.find().length ?? 0

/** Returns anchor and head. Cell, node and select-all selections are converted to the nearest text selection. */
function textEndsOf({ selection, doc }: EditorState): number[] {
  if (selection instanceof TextSelection) return [selection.anchor, selection.head]
  const from = selection.ranges.reduce((least, { $from }) => Math.min(least, $from.pos), selection.from)
  const to = selection.ranges.reduce((most, { $to }) => Math.max(most, $to.pos), selection.to)
  const { anchor, head } = TextSelection.between(doc.resolve(from), doc.resolve(to))
  return [anchor, head]
}

function placeOf(view: EditorView): CaretPlace | undefined {
  const editor = attached.get(view)
  if (!editor?.isReady) return undefined
  const { text, binding } = editor
  const [from, to] = textEndsOf(view.state).map((position) => binding.unitAt(text, position))
  if (from === undefined || to === undefined) return undefined
  return {
    anchor: text.cursorAt(from, 'former'),
    head: text.cursorAt(to, 'former'),
    caretField: fieldHash(partsOf(text).text),
  }
}

function decorations(view: EditorView, presence: CaretPresence): Decoration[] {
  const editor = attached.get(view)
  if (!editor?.isReady) return []
  const { text, binding } = editor
  const positionOf = (cursor: string): number | undefined => {
    const position = binding.positionOf(text, text.resolveCursor(cursor))
    // During IME composition, the view can contain edits that the binding has not seen yet.
    return position === undefined || position > view.state.doc.content.size ? undefined : position
  }
  const carets = caretsOf(presence, positionOf, fieldHash(partsOf(text).text))
  return carets.flatMap(({ session, anchor, head, ...user }) => {
    const key = `${session} ${user.name} ${user.color}`
    const side = 10 * widgetSide(view.state.doc, head)
    const caret = Decoration.widget(head, () => caretOf(user), { key: `${key} ${side}`, side })
    if (anchor === head) return [caret]
    const style = `background-color: color-mix(in srgb, ${user.color} 25%, transparent)`
    return [caret, Decoration.inline(Math.min(anchor, head), Math.max(anchor, head), { style })]
  })
}

function caretOf({ name, color }: CaretUser): HTMLElement {
  const caret = document.createElement('span')
  caret.className = 'joinery-caret'
  caret.style.cssText = `position: relative; border-left: 2px solid ${color}; margin-left: -1px; margin-right: -1px`
  const label = document.createElement('span')
  label.className = 'joinery-caret-name'
  label.textContent = name
  label.style.cssText = `position: absolute; left: -1px; bottom: 100%; padding: 0 4px; border-radius: 3px 3px 3px 0; background: ${color}; color: white; font: 600 11px/1.5 system-ui; white-space: nowrap; user-select: none`
  caret.append(label)
  return caret
}
