/** Splits a query into parentheses, quoted text, unquoted text and comparison operators. */

export type Operator = ':' | '>' | '>=' | '<' | '<='

export interface Token {
  readonly type: '(' | ')' | 'quoted' | 'bare' | 'operator' | 'end'
  readonly text: string
  /** The token's offset in the query. */
  readonly at: number
  /** Whether this token follows the previous one without a space. */
  readonly joined: boolean
}

const blank = /\s/
/** An equals sign is an operator only if a value follows, because a search term may end in `=`. */
const operator = /:?[<>]=?|:|(?:==?|!=)(?=[^\s()])/y

function operatorAt(text: string, at: number): string | undefined {
  operator.lastIndex = at
  return operator.exec(text)?.[0]
}

/** @param refuse throws an error with the message and the offset in the query. */
export function tokensOf(text: string, refuse: (what: string, at: number) => never): Token[] {
  const tokens: Token[] = []
  let at = 0
  let end = 0
  const push = (type: Token['type'], content: string, to: number): void => {
    tokens.push({ type, text: content, at, joined: at === end && at > 0 })
    at = to
    end = to
  }
  while (at < text.length) {
    const char = text[at] as string
    if (blank.test(char)) at += 1
    else if (char === '(' || char === ')') push(char, char, at + 1)
    else if (char === '"') {
      const [content, to] = quoted(text, at, refuse)
      push('quoted', content, to)
    } else {
      const sign = operatorAt(text, at)
      if (sign !== undefined) push('operator', sign, at + sign.length)
      else {
        const [content, to] = bare(text, at, isValueNext(tokens, at === end))
        push('bare', content, to)
      }
    }
  }
  push('end', '', at)
  return tokens
}

/** Whether the next token is a value, in which a colon is not an operator. */
function isValueNext(tokens: readonly Token[], isJoined: boolean): boolean {
  return isJoined && tokens.at(-1)?.type === 'operator'
}

/** A backslash escapes the next character. */
function quoted(text: string, from: number, refuse: (what: string, at: number) => never): [string, number] {
  let content = ''
  for (let at = from + 1; at < text.length; at += 1) {
    const char = text[at] as string
    if (char === '"') return [content, at + 1]
    if (char === '\\') at += 1
    content += text[at] ?? ''
  }
  return refuse('a quotation mark is not closed', from)
}

const ends = /[\s()"]/

function bare(text: string, from: number, isValue: boolean): [string, number] {
  // A range such as `[a TO b]` is one token despite its spaces.
  const close = isValue && text[from] === '[' ? text.indexOf(']', from) : -1
  if (close > 0) return [text.slice(from, close + 1), close + 1]
  const isInside = (at: number) => !ends.test(text[at] as string) && (isValue || operatorAt(text, at) === undefined)
  let to = from
  while (to < text.length && isInside(to)) to += 1
  return [text.slice(from, to), to]
}
