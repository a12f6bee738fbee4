/** Rich text for React: a complete editor component, and the hook and toolbar that it is built from. */
export { editingPlugins } from './editing/keys.ts'
export { richTextSchema } from './editing/schema.ts'
export { RichTextEditor, type RichTextEditorProps } from './react/rich-text-editor.tsx'
export { RichTextToolbar, type RichTextToolbarProps } from './react/toolbar.tsx'
export {
  type RichTextDocument,
  type RichTextEditing,
  type UseRichTextOptions,
  useRichText,
} from './react/use-rich-text.ts'
