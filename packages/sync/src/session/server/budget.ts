/** A resource shared by all connections, such as memory, with a total limit and a limit per tenant. */
export class Budget {
  readonly #max: number
  readonly #tenantMax: number
  /** Current usage by tenant. Tenants with no usage are removed. */
  readonly #tenants = new Map<string, number>()
  #used = 0

  /** @param tenantMax the most that one tenant may hold. */
  constructor(max: number, tenantMax: number) {
    this.#max = max
    this.#tenantMax = tenantMax
  }

  /** Total amount currently reserved. */
  get used(): number {
    return this.#used
  }

  /** Returns the amount currently reserved by a tenant. */
  heldBy(tenant: string): number {
    return this.#tenants.get(tenant) ?? 0
  }

  /** Returns whether reserving `amount` would exceed the total limit. */
  isFull(amount: number): boolean {
    return this.#used + amount > this.#max
  }

  /** Reserves an amount and returns a function that releases it, or undefined if a limit would be exceeded. */
  take(tenant: string, amount: number): (() => void) | undefined {
    const held = this.heldBy(tenant)
    if (this.isFull(amount) || held + amount > this.#tenantMax) return undefined
    this.#used += amount
    this.#tenants.set(tenant, held + amount)
    let isHeld = true
    return () => {
      if (!isHeld) return
      isHeld = false
      this.#giveBack(tenant, amount)
    }
  }

  #giveBack(tenant: string, amount: number): void {
    this.#used -= amount
    const left = this.heldBy(tenant) - amount
    if (left > 0) this.#tenants.set(tenant, left)
    else this.#tenants.delete(tenant)
  }
}
