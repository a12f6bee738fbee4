/** No-op subscribe and unsubscribe functions with a stable identity, for values that never change. */

export const never = (): (() => void) => nothing
export const nothing = (): void => {}
