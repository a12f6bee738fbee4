/** What `Store.turn` resolves to if the lock is unavailable. Writers that depend on the lock must check for it. */
export function missedTurn(): void {}
