/**
 * The query language:
 *
 *     or   = and { "OR" and }
 *     and  = not { ["AND"] not }
 *     not  = { "NOT" | "-" } primary
 *     primary = "(" or ")" | field operator value | field ":*" | word | word "*" | "quoted text"
 *
 * Operators are `:` (or `=`), `!=`, `>`, `>=`, `<` and `<=`. A value is a number, a date, true, false, null, text, text
 * followed by `*`, or a range `a..b` or `[a TO b]`. `id:` always means the entry id, even if a field has that name.
 */
import { encodeUtf8 } from '@joinery/core'
import { QueryError } from './errors.ts'
import type { Expression } from './expression.ts'
import { foldCase } from './fold-case.ts'
import { type Operator, type Token, tokensOf } from './lexer.ts'
import type { QueryLimits } from './limits.ts'
import { idRangeOf, misleadingValue, rangesOf } from './literals.ts'
import { wordsIn } from './words.ts'

export type ParseLimits = Pick<QueryLimits, 'queryBytesMax' | 'queryTermsMax' | 'queryDepthMax' | 'wordUnitsMax'>

/** Parses a query. Returns undefined if it is empty. Throws `QUERY_INVALID`. */
export function parseQuery(text: string, limits: ParseLimits): Expression | undefined {
  if (encodeUtf8(text).length > limits.queryBytesMax) refuse(`the query has more than ${limits.queryBytesMax} bytes`, 0)
  const tokens = tokensOf(text, refuse)
  return tokens.length === 1 ? undefined : new Parser(tokens, limits).parse()
}

function refuse(what: string, at: number): never {
  throw new QueryError('QUERY_INVALID', `${what}, at character ${at + 1} of the query`, at)
}

class Parser {
  readonly #tokens: readonly Token[]
  readonly #limits: ParseLimits
  #at = 0
  #terms = 0
  #depth = 0

  constructor(tokens: readonly Token[], limits: ParseLimits) {
    this.#tokens = tokens
    this.#limits = limits
  }

  parse(): Expression {
    const expression = this.#or()
    const { type, text, at } = this.#next
    if (type !== 'end') refuse(`unexpected ${JSON.stringify(text)}`, at)
    return expression
  }

  get #next(): Token {
    return this.#tokens[this.#at] as Token
  }

  /** Consumes a keyword, if it is next. */
  #takes(word: 'AND' | 'OR' | 'NOT'): boolean {
    const { type, text } = this.#next
    if (type !== 'bare' || text !== word || this.#tokens[this.#at + 1]?.type === 'operator') return false
    this.#at += 1
    return true
  }

  #or(): Expression {
    const parts = [this.#and()]
    while (this.#takes('OR')) parts.push(this.#and())
    return parts.length === 1 ? (parts[0] as Expression) : { type: 'or', parts }
  }

  #and(): Expression {
    const parts = [this.#not()]
    while (this.#takes('AND') || this.#isTermAhead()) parts.push(this.#not())
    return parts.length === 1 ? (parts[0] as Expression) : { type: 'and', parts }
  }

  #isTermAhead(): boolean {
    const { type, text } = this.#next
    return type !== 'end' && type !== ')' && !(type === 'bare' && text === 'OR')
  }

  #not(): Expression {
    if (!this.#takes('NOT') && !this.#takesMinus()) return this.#primary()
    return { type: 'not', part: this.#deeper(() => this.#not()) }
  }

  /** Consumes a `-` that directly precedes a quote or parenthesis. A `-` before a word is part of that token. */
  #takesMinus(): boolean {
    const { type, text } = this.#next
    const after = this.#tokens[this.#at + 1]
    if (type !== 'bare' || text !== '-' || !after?.joined || after.type === 'operator' || after.type === 'end')
      return false
    this.#at += 1
    return true
  }

  #deeper(parse: () => Expression): Expression {
    this.#depth += 1
    if (this.#depth > this.#limits.queryDepthMax) refuse('the query is nested too deeply', this.#next.at)
    const expression = parse()
    this.#depth -= 1
    return expression
  }

  #primary(): Expression {
    const token = this.#next
    this.#at += 1
    switch (token.type) {
      case '(': {
        const expression = this.#deeper(() => this.#or())
        if (this.#next.type !== ')') refuse('a parenthesis is not closed', token.at)
        this.#at += 1
        return expression
      }
      case 'bare':
      case 'quoted':
        return this.#term(token)
      case 'operator':
        return refuse(`${token.text} needs a field before it`, token.at)
      case ')':
        return refuse('unmatched closing parenthesis', token.at)
      case 'end':
        return refuse('expected a search term', token.at)
    }
  }

  #term(token: Token): Expression {
    this.#terms += 1
    if (this.#terms > this.#limits.queryTermsMax)
      refuse(`the query has more than ${this.#limits.queryTermsMax} terms`, token.at)
    const operator = this.#next
    if (operator.type === 'operator' && operator.joined) return this.#comparison(token.text)
    const isNegated = token.type === 'bare' && token.text.startsWith('-') && token.text.length > 1
    if (!isNegated) return this.#text(token)
    return { type: 'not', part: this.#text({ ...token, text: token.text.slice(1) }) }
  }

  #comparison(name: string): Expression {
    const isNegated = name.startsWith('-') && name.length > 1
    const operator = this.#next
    this.#at += 1
    const value = this.#next
    const isValue = (value.type === 'bare' || value.type === 'quoted') && value.joined
    if (!isValue) refuse(`${JSON.stringify(name)} has no value to compare with`, operator.at)
    this.#at += 1
    const part = comparison(isNegated ? name.slice(1) : name, signOf(operator.text), value)
    return isNegated === (operator.text === '!=') ? part : { type: 'not', part }
  }

  #text({ type, text, at }: Token): Expression {
    const words = wordsIn(text, this.#limits)
    if (words.length === 0) {
      const hint = /^[=!]+$/.test(text) ? '; write comparisons without spaces, as in status:failed' : ''
      refuse(`${JSON.stringify(text)} has no letters or digits${hint}`, at)
    }
    if (type === 'quoted') return { type: 'phrase', words, text: foldCase(text) }
    if (!text.endsWith('*')) return { type: 'words', words }
    const prefix: Expression = { type: 'prefix', prefix: words.pop() as string }
    return words.length === 0 ? prefix : { type: 'and', parts: [{ type: 'words', words }, prefix] }
  }
}

/** `=` is the same as `:`, and `:>` the same as `>`. */
function signOf(text: string): Operator {
  return /^(:|==?|!=)$/.test(text) ? ':' : (text.replace(':', '') as Operator)
}

function comparison(field: string, operator: Operator, { type, text, at }: Token): Expression {
  const isQuoted = type === 'quoted'
  const noRange = (): never => refuse(`${JSON.stringify(text)} is not a valid range`, at)
  if (field === 'id') return { type: 'id', range: idRangeOf(operator, text, isQuoted) ?? noRange() }
  if (operator === ':' && text === '*' && !isQuoted) return { type: 'has', field }
  const value = isQuoted ? undefined : misleadingValue(operator, text)
  if (value !== undefined) refuse(`${value} is not a date or an exact number: put it in quotes to search for text`, at)
  return { type: 'field', field, ranges: rangesOf(operator, text, isQuoted) ?? noRange() }
}
