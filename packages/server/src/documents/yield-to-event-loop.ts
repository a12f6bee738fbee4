/** Yields to the event loop, so that long-running work does not block requests. */
export const yieldToEventLoop = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))
