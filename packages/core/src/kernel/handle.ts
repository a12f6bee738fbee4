/** Base class of documents, fields and records. Controls how debuggers and frameworks treat them. */

const INSPECT: unique symbol = Symbol.for('nodejs.util.inspect.custom')
const DATA: unique symbol = Symbol('data')

export abstract class Handle {
  abstract toJSON(): unknown

  /** Stops Vue from wrapping this object in a proxy, which could not access private fields. @internal */
  get [Symbol.toStringTag](): string {
    return 'Joinery'
  }

  /** Exposes the data in browser consoles, which list getters and evaluate them on click. @internal */
  get [DATA](): unknown {
    return this.toJSON()
  }

  /** Formats the value for `console.log` in Node, Deno and Bun. @internal */
  [INSPECT](depth: number, options: object, inspect: (value: unknown, options: object) => string): string {
    return `${this.constructor.name} ${inspect(this.toJSON(), { ...options, depth })}`
  }
}
