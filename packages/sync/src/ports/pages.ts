import type { Page, PageOptions } from './store.ts'

/** Yields every page of a listing, beginning at `options.cursor`. */
export async function* pages<T, Options extends PageOptions>(
  options: Options,
  list: (options: Options) => Promise<Page<T>>,
): AsyncGenerator<Page<T>> {
  for (let page = await list(options); ; page = await list({ ...options, cursor: page.cursor })) {
    yield page
    if (page.cursor === undefined) return
  }
}
