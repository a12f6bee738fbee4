/** Like `decodeURIComponent`, but never throws: a stray `%` is kept, and invalid UTF-8 becomes U+FFFD. */
export function percentDecoded(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (run) => Buffer.from(run.replaceAll('%', ''), 'hex').toString())
}
