/** The beginning of a text. An emoji is not cut in half, because documents refuse such text. */
export function truncate(text: string, lengthMax: number): string {
  return text.slice(0, lengthMax).replace(/[\ud800-\udbff]$/, '')
}
