/** Quotes an invalid URL for an error message, unless it could contain a password or key. */
export const quoteUrl = (text: string): string =>
  /[@=]/.test(text) ? 'the given value (not shown: it may contain a secret)' : JSON.stringify(text)
