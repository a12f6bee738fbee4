/** Shows the carets and selections of other users. */
import { type EditorState, type Extension, type Range, StateEffect, StateField } from '@codemirror/state'
import { Decoration, type DecorationSet, EditorView, ViewPlugin, WidgetType } from '@codemirror/view'
import { type CaretPlace, type CaretPresence, type CaretUser, caretSender, caretsOf } from '@joinery/core/carets'
import { fieldHash } from '@joinery/core/internal'
import { shownText } from './shared-text.ts'

const show = StateEffect.define<DecorationSet>()

const shown = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update: (carets, tr) => tr.effects.find((effect) => effect.is(show))?.value ?? carets.map(tr.changes),
  provide: (field) => EditorView.decorations.from(field),
})

/** Shows other users' carets and publishes this user's caret. Requires `sharedText` in the same editor. */
export function cursors(presence: CaretPresence, user: CaretUser): Extension {
  const plugin = ViewPlugin.define((view) => {
    const tell = caretSender(presence, user)
    let isOver = false
    // Deferred, because CodeMirror does not allow a dispatch during an update.
    const look = (): void => {
      queueMicrotask(() => {
        if (!isOver) view.dispatch({ effects: show.of(decorations(view.state, presence)) })
      })
    }
    const end = presence.subscribe(look)
    return {
      update({ docChanged, selectionSet, focusChanged }) {
        if (docChanged || selectionSet || focusChanged) tell(view.hasFocus ? placeOf(view.state) : undefined)
        // Retry unresolved carets: a remote caret may arrive before the text it points into.
        if (docChanged && view.state.field(shown).size < presence.others.size) look()
      },
      destroy() {
        isOver = true
        end()
        tell.close()
      },
    }
  })
  return [shown, plugin, theme]
}

function placeOf(state: EditorState): CaretPlace | undefined {
  const text = state.facet(shownText)()
  const { anchor, head } = state.selection.main
  if (text === undefined || Math.max(anchor, head) > text.length) return undefined
  return { anchor: text.cursorAt(anchor, 'former'), head: text.cursorAt(head, 'former'), caretField: fieldHash(text) }
}

function decorations(state: EditorState, presence: CaretPresence): DecorationSet {
  const text = state.facet(shownText)()
  const carets = caretsOf(presence, (cursor) => text?.resolveCursor(cursor), text && fieldHash(text))
  const ranges = carets.flatMap(({ name, color, anchor, head }): Range<Decoration>[] => {
    if (Math.max(anchor, head) > state.doc.length) return []
    const caret = Decoration.widget({ widget: new Caret(name, color), side: 1 }).range(head)
    if (anchor === head) return [caret]
    const style = `background-color: color-mix(in srgb, ${color} 25%, transparent)`
    return [Decoration.mark({ attributes: { style } }).range(Math.min(anchor, head), Math.max(anchor, head)), caret]
  })
  return Decoration.set(ranges, true)
}

class Caret extends WidgetType {
  readonly #name: string
  readonly #color: string

  constructor(name: string, color: string) {
    super()
    this.#name = name
    this.#color = color
  }

  override eq(other: Caret): boolean {
    return other.#name === this.#name && other.#color === this.#color
  }

  toDOM(): HTMLElement {
    const caret = document.createElement('span')
    caret.className = 'cm-joinery-caret'
    caret.style.borderColor = this.#color
    const label = document.createElement('span')
    label.textContent = this.#name
    label.style.backgroundColor = this.#color
    caret.append(label)
    return caret
  }

  override ignoreEvent(): boolean {
    return true
  }
}

const theme: Extension = EditorView.baseTheme({
  '.cm-joinery-caret': { position: 'relative', borderLeft: '2px solid', margin: '0 -1px' },
  '.cm-joinery-caret > span': {
    ...{ position: 'absolute', left: '-1px', bottom: '100%', padding: '0 4px', borderRadius: '3px 3px 3px 0' },
    ...{ color: 'white', font: '600 11px/1.5 system-ui', whiteSpace: 'nowrap', userSelect: 'none' },
  },
})
