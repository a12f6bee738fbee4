/** An editor's schema constraints, used to validate suggestions that are combined outside the editor. */
export interface EditorSchema {
  /** Whether blocks of a type can have an attribute. */
  hasAttribute(type: string, name: string): boolean
  /** Whether a block type has no text, like an image or a horizontal rule. */
  isAtom(type: string): boolean
  /** Whether a container can start with a block of this type. */
  canBegin(container: string, type: string): boolean
  /** Whether a container can have a node as its first or second child. */
  canContain(container: string, type: string): boolean
}

export const ANY_SCHEMA: EditorSchema = {
  hasAttribute: () => true,
  isAtom: () => false,
  canBegin: () => true,
  canContain: () => true,
}
