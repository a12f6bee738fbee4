/** What an editor's schema allows. Suggestions are combined outside the editor, which therefore cannot check them. */
export interface EditorSchema {
  /** Whether blocks of a type can have an attribute. */
  hasAttribute(type: string, name: string): boolean
  /** Whether a type of blocks has no text, as images and rules. */
  isAtom(type: string): boolean
  /** Whether a container can begin with a type of blocks. */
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
