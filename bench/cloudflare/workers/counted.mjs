/** Wraps a Worker, and reports at `/rows` how many rows its objects have written. They all share one isolate. */
let rows = 0

function countWrites(storage) {
  const { sql } = storage
  const exec = sql.exec.bind(sql)
  sql.exec = (...query) => {
    const cursor = exec(...query)
    // A cursor's count is final only after its caller has read it.
    queueMicrotask(() => {
      rows += cursor.rowsWritten
    })
    return cursor
  }
  for (const name of ['put', 'delete', 'setAlarm', 'deleteAlarm']) {
    const write = storage[name].bind(storage)
    storage[name] = (...values) => {
      rows += 1
      return write(...values)
    }
  }
}

export const countedObject = (Base) =>
  class extends Base {
    constructor(state, env) {
      countWrites(state.storage)
      super(state, env)
    }
  }

export const countedWorker = (worker) => ({
  fetch: (request, env) => (request.url.endsWith('/rows') ? Response.json(rows) : worker.fetch(request, env)),
})
