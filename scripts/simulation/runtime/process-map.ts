import { type Process, scheduler } from './scheduler.ts'

/** Returns a map of which each process has its own copy, as each real page has its own modules. */
export function processMap<Key, Value>(): Map<Key, Value> {
  const maps = new WeakMap<Process, Map<Key, Value>>()
  return new Proxy(new Map(), {
    get(_, name) {
      const map = maps.get(scheduler.current) ?? new Map()
      maps.set(scheduler.current, map)
      const member: unknown = Reflect.get(map, name)
      return typeof member === 'function' ? member.bind(map) : member
    },
  })
}
