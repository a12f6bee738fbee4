/** A signal that aborts as soon as any of its source signals does. */
export interface FirstOf {
  readonly signal: AbortSignal
  release(): void
}

/** Like `AbortSignal.any`, but releasable, so that long-lived signals do not retain a reference per request. */
export function firstOf(signals: readonly AbortSignal[]): FirstOf {
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  for (const signal of signals) signal.addEventListener('abort', abort)
  if (signals.some(({ aborted }) => aborted)) abort()
  return {
    signal: controller.signal,
    release() {
      for (const signal of signals) signal.removeEventListener('abort', abort)
    },
  }
}
