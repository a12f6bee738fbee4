/** DOM helpers. Strings always become text nodes, never markup. */

export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Readonly<Record<string, string>> = {},
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const created = document.createElement(tag)
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, value)
  created.append(...children)
  return created
}

/** Leaves unchanged text alone, so that it stays selected. */
export function setText(node: Node, text: string): void {
  if (node.textContent !== text) node.textContent = text
}
