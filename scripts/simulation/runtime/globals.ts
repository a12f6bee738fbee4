/** Hands the timers, clocks and randomness of this Node process to the scheduler. Import it before the product. */
import nodeCrypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers/promises'
import { scheduler } from './scheduler.ts'

class Timer {
  cancel = () => {}
  readonly #run: () => void
  readonly #ms: number

  constructor(run: () => void, ms: number) {
    this.#run = run
    this.#ms = ms
    this.refresh()
  }

  refresh(): this {
    this.cancel()
    this.cancel = scheduler.after(this.#ms, this.#run)
    return this
  }

  unref(): this {
    return this
  }
}

const clear = (timer?: Timer) => timer?.cancel()
const startTimer = (run: () => void, ms = 0) => new Timer(run, Math.max(1, Math.ceil(ms)))

Object.assign(globalThis, {
  setTimeout: startTimer,
  setImmediate: (run: () => void) => new Timer(run, 0),
  setInterval(run: () => void, ms: number) {
    const timer = startTimer(() => {
      timer.refresh()
      run()
    }, ms)
    return timer
  },
  clearTimeout: clear,
  clearImmediate: clear,
  clearInterval: clear,
})
Object.assign(timers, {
  setTimeout: (ms: number, value: unknown) => scheduler.delay(ms).then(() => value),
  setImmediate: (value: unknown) => scheduler.delay(0).then(() => value),
})
Date.now = () => scheduler.nowMs + scheduler.current.clock.skewMs
performance.now = () => scheduler.nowMs

function getRandomValues<View extends ArrayBufferView>(view: View): View {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
  for (const index of bytes.keys()) bytes[index] = scheduler.random.below(256)
  return view
}
const randomBytes = (count: number) => getRandomValues(Buffer.alloc(count))
const randomUUID = () => [4, 2, 2, 2, 6].map((count) => randomBytes(count).toString('hex')).join('-')
const randomInt = (one: number, other = 0) => Math.min(one, other) + scheduler.random.below(Math.abs(one - other))

Math.random = () => scheduler.random.below(2 ** 32) / 2 ** 32
Object.assign(crypto, { getRandomValues, randomUUID })
Object.assign(nodeCrypto, { randomBytes, randomUUID, randomInt })
syncBuiltinESMExports()

for (const name of Object.keys(SubtleCrypto.prototype)) {
  const real = Reflect.get(crypto.subtle, name)
  Reflect.set(crypto.subtle, name, (...args: unknown[]) => scheduler.adopt(real.apply(crypto.subtle, args)))
}

for (const name of ['arrayBuffer', 'bytes', 'text']) {
  const real = Reflect.get(Blob.prototype, name)
  Reflect.set(Blob.prototype, name, function (this: Blob) {
    return scheduler.include(real.call(this))
  })
}

const PAGE_GLOBALS = [
  ...['navigator', 'BroadcastChannel', 'RTCPeerConnection', 'addEventListener', 'removeEventListener'],
  ...['indexedDB', 'localStorage', 'sessionStorage'],
]
for (const name of PAGE_GLOBALS) Object.defineProperty(globalThis, name, { get: () => scheduler.current.globals[name] })
