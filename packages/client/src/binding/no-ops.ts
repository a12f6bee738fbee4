/** Stable callbacks for values that never change. */

export const never = (): (() => void) => nothing
export const nothing = (): void => {}
