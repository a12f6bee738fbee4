/** What documents, fields and records share as objects that applications hold: how tools see them. */

const INSPECT: unique symbol = Symbol.for('nodejs.util.inspect.custom')
const DATA: unique symbol = Symbol('data')

export abstract class Handle {
  abstract toJSON(): unknown

  /** Vue leaves objects with a tag alone, as it does a `Date`. A proxy has no access to private fields. @internal */
  get [Symbol.toStringTag](): string {
    return 'Joinery'
  }

  /** The consoles of browsers list getters, and evaluate one on a click. @internal */
  get [DATA](): unknown {
    return this.toJSON()
  }

  /** What `console.log` prints in Node, Deno and Bun. @internal */
  [INSPECT](depth: number, options: object, inspect: (value: unknown, options: object) => string): string {
    return `${this.constructor.name} ${inspect(this.toJSON(), { ...options, depth })}`
  }
}
