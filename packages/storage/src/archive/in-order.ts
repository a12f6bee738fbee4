/** Options for `inOrder`. */
export interface AheadOptions<T, R> {
  /** Processes one item. */
  readonly run: (item: T) => Promise<R>
  /** Returns the maximum concurrency. Called again for each item. */
  readonly widthMax: () => number
}

/** Works on several items at a time and yields the results in the order of the items. */
export async function* inOrder<T, R>(
  items: AsyncIterable<T> | Iterable<T>,
  { run, widthMax }: AheadOptions<T, R>,
): AsyncGenerator<R, void, undefined> {
  const waiting: Promise<R>[] = []
  try {
    for await (const item of items) {
      const work = run(item)
      work.catch(() => {
        // Avoid an unhandled rejection. The error is thrown when this result is awaited.
      })
      waiting.push(work)
      while (waiting.length >= widthMax()) yield await waiting.shift()!
    }
    while (waiting.length > 0) yield await waiting.shift()!
  } finally {
    // biome-ignore lint/plugin: the consumer has stopped or received the first error, and needs no later results.
    await Promise.allSettled(waiting)
  }
}
