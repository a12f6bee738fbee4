/** A toolbar with the formatting commands that the editor's schema supports. */
import { lift, setBlockType, toggleMark, wrapIn } from 'prosemirror-commands'
import type { MarkType, Schema } from 'prosemirror-model'
import type { Command, EditorState } from 'prosemirror-state'
import type { EditorView } from 'prosemirror-view'
import type { ReactElement, ReactNode } from 'react'
import { isInList, toggleList } from '../editing/lists.ts'
import type { RichTextEditing } from './use-rich-text.ts'

interface Tool {
  readonly label: string
  readonly text: string
  readonly command: Command
  /** Runs on click instead of `command`. */
  readonly run?: (view: EditorView) => void
  readonly isOn?: (state: EditorState) => boolean
}

const hasMark =
  (name: string) =>
  ({ selection, storedMarks, doc, schema }: EditorState): boolean => {
    const { from, to, empty, $from } = selection
    const type = schema.marks[name]
    if (type === undefined) return false
    return empty ? !!type.isInSet(storedMarks ?? $from.marks()) : doc.rangeHasMark(from, to, type)
  }
const isBlock =
  (name: string, level: number) =>
  ({ selection: { $from } }: EditorState): boolean =>
    $from.parent.type.name === name && $from.parent.attrs.level === level
const isInQuote = ({ selection: { $from } }: EditorState): boolean => {
  for (let depth = $from.depth; depth > 0; depth -= 1) if ($from.node(depth).type.name === 'blockquote') return true
  return false
}

/** Prefixes `https://` unless the URL starts with a safe scheme, `/` or `#`. */
const safe = (href: string): string => (/^(https?:|mailto:|\/|#)/i.test(href) ? href : `https://${href}`)

type AskAddress = () => Promise<string | null | undefined>

/** Returns a tool that removes the selected link, or prompts for a URL and adds one. */
function linkTool(type: MarkType, askAddress: AskAddress): Tool {
  const isOn = hasMark('link')
  return {
    label: 'Link',
    text: 'Link',
    isOn,
    command: (state) => isOn(state) || !state.selection.empty,
    run(view) {
      if (isOn(view.state)) toggleMark(type)(view.state, view.dispatch)
      else
        void askAddress().then((address) => {
          if (!address || view.isDestroyed) return
          toggleMark(type, { href: safe(address) })(view.state, view.dispatch)
          view.focus()
        })
    },
  }
}

function toolsFor({ marks, nodes }: Schema, askAddress: AskAddress): Tool[] {
  const tools: Tool[] = []
  for (const [label, text, name] of [
    ['Bold', 'B', 'strong'],
    ['Italic', 'I', 'em'],
    ['Code', '<>', 'code'],
  ] as const) {
    const type = marks[name]
    if (type) tools.push({ label, text, command: toggleMark(type), isOn: hasMark(name) })
  }
  if (marks.link) tools.push(linkTool(marks.link, askAddress))
  const { heading, paragraph, bullet_list: bullets, ordered_list: numbers, list_item: item, blockquote: quote } = nodes
  for (const level of heading && paragraph ? [1, 2] : []) {
    const isOn = isBlock('heading', level)
    const command: Command = (state, dispatch) =>
      setBlockType((isOn(state) ? paragraph : heading) as NonNullable<typeof heading>, { level })(state, dispatch)
    tools.push({ label: `Heading ${level}`, text: `H${level}`, command, isOn })
  }
  for (const [label, text, type] of [
    ['List', '• List', bullets],
    ['Numbers', '1. Numbers', numbers],
  ] as const) {
    if (type && item) tools.push({ label, text, command: toggleList(type, item), isOn: isInList(type) })
  }
  if (quote) tools.push({ label: 'Quote', text: '”', command: wrapIn(quote), isOn: isInQuote })
  if (bullets ?? quote) tools.push({ label: 'Move out of list or quote', text: '⇤', command: lift })
  return tools
}

/** Props of `RichTextToolbar`. */
export interface RichTextToolbarProps {
  /** The result of `useRichText`. */
  readonly editor: RichTextEditing
  /** Prompts for a link's URL, by default with `window.prompt`. */
  readonly askAddress?: () => Promise<string | null | undefined>
  /** Additional buttons. */
  readonly children?: ReactNode
}

const prompt: AskAddress = async () => window.prompt('Address of the link')

/** Renders formatting buttons for what the editor's schema supports. Renders nothing until the editor is mounted. */
export function RichTextToolbar(props: RichTextToolbarProps): ReactElement | null {
  const { editor, askAddress = prompt, children } = props
  const { view, state } = editor
  if (!view || !state) return null
  return (
    <div className="toolbar" role="toolbar" aria-label="Formatting">
      {toolsFor(state.schema, askAddress).map(({ label, text, command, run, isOn }) => (
        <button
          key={label}
          type="button"
          title={label}
          aria-label={label}
          aria-pressed={isOn?.(state)}
          disabled={!view.editable || !command(state)}
          // Keep the focus and selection in the editor.
          onMouseDown={(event) => event.preventDefault()}
          onClick={() => {
            if (run) return run(view)
            command(view.state, view.dispatch.bind(view))
            view.focus()
          }}
        >
          {text}
        </button>
      ))}
      {children}
    </div>
  )
}
