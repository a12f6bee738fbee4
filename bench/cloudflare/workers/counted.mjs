/** Wraps a Worker, and reports at `/bill` what Cloudflare would bill for its objects. They all share one isolate. */
const bill = { written: 0, read: 0, requests: 0, bytes: 0 }
/** Cloudflare bills 20 incoming WebSocket messages as one request. */
const REQUESTS = { fetch: 1, alarm: 1, webSocketMessage: 1 / 20 }

function countRows(storage) {
  const { sql } = storage
  const exec = sql.exec.bind(sql)
  sql.exec = (...query) => {
    const cursor = exec(...query)
    // A cursor's counts are final only after its caller has read it.
    queueMicrotask(() => {
      bill.written += cursor.rowsWritten
      bill.read += cursor.rowsRead
      if (cursor.rowsWritten > 0) bill.bytes = sql.databaseSize
    })
    return cursor
  }
  for (const name of ['put', 'delete', 'setAlarm', 'deleteAlarm']) {
    const write = storage[name].bind(storage)
    storage[name] = (...values) => {
      bill.written += 1
      return write(...values)
    }
  }
}

export function countedObject(Base) {
  class Counted extends Base {
    constructor(state, env) {
      countRows(state.storage)
      super(state, env)
    }
  }
  for (const [name, requests] of Object.entries(REQUESTS)) {
    Counted.prototype[name] = function (...values) {
      bill.requests += requests
      return Base.prototype[name].apply(this, values)
    }
  }
  return Counted
}

export const countedWorker = (worker) => ({
  fetch: (request, env) => (request.url.endsWith('/bill') ? Response.json(bill) : worker.fetch(request, env)),
})
