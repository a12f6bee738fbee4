'use client'
/**
 * React hooks: `useDoc` opens a document, `useValue` subscribes to its data, `useText` binds a text field.
 *
 *     <JoineryProvider client={client}><List /></JoineryProvider>
 *
 *     const doc = useDoc('shopping', schema)
 *     const items = useValue(doc, (root) => root.items.toJSON())
 */
export { JoineryProvider, type JoineryProviderProps, useClient } from './react/provider.ts'
export { type UseDocOptions, useDoc } from './react/use-doc.ts'
export { useEvents } from './react/use-events.ts'
export { usePartialPresence, usePresence } from './react/use-presence.ts'
export { useSharedDocuments } from './react/use-shared-documents.ts'
export { useStatus } from './react/use-status.ts'
export { type TextProps, type TextSelection, type UseTextOptions, useText } from './react/use-text.ts'
export { type UndoState, useUndo } from './react/use-undo.ts'
export { useValue } from './react/use-value.ts'
