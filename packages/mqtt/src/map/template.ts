/** A document id or map key in which `$1` to `$9` stand for the wildcards of a topic. */
export class Template {
  readonly text: string
  /** The zero-based indices of the wildcards, in order of appearance. */
  readonly uses: readonly number[]
  readonly #pattern: RegExp

  /**
   * @param kind a key also matches with empty or extra levels, so that the failure to publish it can be reported.
   * @param deep the index of the wildcard that stands for several levels, if any.
   */
  constructor(text: string, kind: 'id' | 'key', deep: number) {
    this.text = text
    this.uses = Array.from(text.matchAll(/\$(\d)/g), ([, digit]) => Number(digit) - 1)
    const literals = text.split(/\$\d/).map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
    const [inner, last] = kind === 'key' ? ['([^/]*)', '(.*)'] : ['([^/]+)', '([^/]+)']
    const groups = this.uses.map((index, i) => (index === deep ? '(.+)' : i + 1 < this.uses.length ? inner : last))
    const source = literals.reduce((before, literal, i) => before + groups[i - 1] + literal)
    this.#pattern = new RegExp(`^${source}$`, 's')
  }

  fill(captures: readonly string[]): string {
    return this.text.replace(/\$(\d)/g, (_, digit) => captures[Number(digit) - 1] ?? '')
  }

  /** Adds the captures in `text` to those known. Returns undefined if it does not match or contradicts them. */
  match(text: string, known: readonly string[] = []): string[] | undefined {
    const found = this.#pattern.exec(text)
    if (found === null) return undefined
    const captures = [...known]
    for (const [i, index] of this.uses.entries()) captures[index] ??= found[i + 1] as string
    return this.fill(captures) === text ? captures : undefined
  }
}
