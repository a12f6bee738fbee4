/** The dialect: CommonMark with tables and `~~`, without HTML. */
import { CoreError } from '@joinery/core'
import Markdown, { type MarkdownIt, type Token } from 'markdown-it'

export const tokenizer: MarkdownIt = createTokenizer(100)

/** Also finds bare addresses. Of those without a scheme it takes only `www.`, since `README.md` is a domain, too. */
export const linkingTokenizer: MarkdownIt = createTokenizer(100).set({ linkify: true })
linkingTokenizer.normalizeLinkText = (url) => url
linkingTokenizer.linkify.add('//', null).add('www.', {
  validate: (text, at, self) => Math.max(0, self.testSchemaAt(`//${text.slice(at, at + 2048)}`, 'http:', 0) - 2),
  normalize(match) {
    match.url = `http://${match.url}`
  },
})

/** For Markdown that was written here. It goes as deep as `fromHtml`. */
export const exportTokenizer: MarkdownIt = createTokenizer(500)

/** @param maxNesting a quote takes one level and a list two. */
function createTokenizer(maxNesting: number): MarkdownIt {
  const created = new Markdown({ html: false, maxNesting })
  // Addresses stay as they were written, or each import would change them. Those with blanks and control characters are
  // encoded, as browsers ignore some of these.
  const encode = created.normalizeLink
  created.normalizeLink = (url) => (/[\s\p{Cc}]/u.test(url) ? encode(url) : url)
  return created
}

/** Throws `CORE_LIMIT_EXCEEDED` at the depth where `markdown-it` would drop the rest of the text. */
export function tokenize(markdown: string, parser: MarkdownIt = tokenizer): Token[] {
  const tokens = parser.parse(markdown, {})
  if (tokens.some(({ level }) => level >= parser.options.maxNesting - 1)) {
    throw new CoreError('CORE_LIMIT_EXCEEDED', 'lists and quotes in this text are nested too deeply')
  }
  return tokens
}

/** The address as browsers read it; undefined if it could run a program, as `javascript:` does. */
export function safeAddress(address: unknown): string | undefined {
  if (typeof address !== 'string') return undefined
  const read = address.replace(/\p{Cc}/gu, '').trim()
  return tokenizer.validateLink(read) ? read : undefined
}
