/**
 * What applications hold of a client, a document and the like: the public members, and nothing else. Frameworks wrap
 * their state in proxies, which have no access to private fields, so every member is bound to the object behind it.
 */

const SELF = Symbol()

/** Getters stay live. Other members are read now, so `target` must have them already. */
export function facadeOf<T extends object, K extends keyof T>(target: T, names: readonly K[]): Pick<T, K> {
  // Members are inherited, so that deep proxies, which wrap or copy own properties, leave them alone.
  const members: Record<PropertyKey, unknown> = {
    // Vue does not wrap objects with a tag.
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

/** The facade behind any proxies, for use as a key. Other values are returned as they are. */
export function unproxied<T>(value: T): T {
  return (value as { [SELF]?: () => T } | undefined)?.[SELF]?.() ?? value
}
