/**
 * Facades expose only the public members of a client, document or similar object. Every member is bound to the
 * underlying object, because frameworks wrap state in proxies, which cannot access private fields.
 */

const SELF = Symbol()

/** Creates a facade. Getters stay live; other members are captured now, so they must already be initialized. */
export function facadeOf<T extends object, K extends keyof T>(target: T, names: readonly K[]): Pick<T, K> {
  // Put members on the prototype: deep proxies only wrap or copy own properties.
  const members: Record<PropertyKey, unknown> = {
    // Vue does not proxy objects that have a custom `toStringTag`.
    [Symbol.toStringTag]: 'Joinery',
    [Symbol.for('nodejs.util.inspect.custom')]: () => facade.toJSON?.() ?? facade,
    [SELF]: () => facade,
  }
  const facade = Object.create(members)
  for (const name of names) {
    const get = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(target), name)?.get?.bind(target)
    if (get) Object.defineProperty(members, name, { get })
    else members[name] = typeof target[name] === 'function' ? target[name].bind(target) : target[name]
  }
  return facade
}

/** Unwraps a proxied facade, so that it can be used as a map key. Returns other values unchanged. */
export function unproxied<T>(value: T): T {
  return (value as { [SELF]?: () => T } | undefined)?.[SELF]?.() ?? value
}
