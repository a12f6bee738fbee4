/** Creates a scheduler backed by Node.js timers. Its timeouts do not keep the process alive. */
import type { Scheduler } from '@joinery/sync'

/** Creates a scheduler from a clock and Node's timers. Its timeouts do not keep the process alive. */
export function nodeScheduler(nowMs: () => number): Scheduler {
  return {
    nowMs,
    after(ms, task) {
      // A task can be overdue, and Node warns about a negative delay.
      const timer = setTimeout(task, Math.max(0, ms)).unref()
      return () => clearTimeout(timer)
    },
    soon: endOfTurn(),
  }
}

/**
 * Runs tasks after the I/O events of an event loop turn, so that their results are batched. One round of follow-up
 * tasks, such as sending an update, runs in the same turn. Later rounds wait, so that I/O is not starved.
 */
function endOfTurn(): (task: () => void) => void {
  let tasks: (() => void)[] = []
  let scheduled = false

  function run(): void {
    try {
      runDue()
      runDue()
    } finally {
      // Schedule the remaining tasks even if one has thrown.
      scheduled = tasks.length > 0
      if (scheduled) setImmediate(run)
    }
  }

  function runDue(): void {
    const due = tasks
    tasks = []
    let done = 0
    try {
      for (const task of due) {
        done += 1
        task()
      }
    } finally {
      if (done < due.length) tasks = [...due.slice(done), ...tasks]
    }
  }

  return (task) => {
    tasks.push(task)
    if (scheduled) return
    scheduled = true
    setImmediate(run)
  }
}
