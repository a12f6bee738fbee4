/** Limits concurrent policy calls, since one check may cover thousands of documents or subscriptions. */
const ASKED_AT_ONCE = 64

/** Calls `ask` for every item with bounded concurrency, and returns the results in order. */
export async function askAll<T, A>(all: readonly T[], ask: (one: T) => A | Promise<A>): Promise<A[]> {
  const answers: A[] = []
  const next = all.entries()
  const askOn = async (): Promise<void> => {
    for (const [i, one] of next) answers[i] = await ask(one)
  }
  await Promise.all(Array.from({ length: Math.min(ASKED_AT_ONCE, all.length) }, askOn))
  return answers
}
