/** Actions that need the server, and their outcome. */
import { type ReactElement, type ReactNode, useCallback, useState } from 'react'

type Task = () => Promise<ReactNode> | Promise<void>

/** `outcome` shows what the last task returned, or why it failed. */
export function useTask(): { run: (task: Task) => void; isBusy: boolean; outcome: ReactElement } {
  const [{ isBusy = false, note }, setState] = useState<{ isBusy?: boolean; note?: ReactNode }>({})
  const run = useCallback((task: Task) => {
    setState({ isBusy: true })
    task().then(
      (result) => setState({ note: result ?? undefined }),
      (error: Error) => setState({ note: `This did not work: ${error.message}.` }),
    )
  }, [])
  const outcome = (
    <p className="hint" role="status">
      {note}
    </p>
  )
  return { run, isBusy, outcome }
}

export function TaskButton({ label, task }: { readonly label: string; readonly task: Task }): ReactElement {
  const { run, isBusy, outcome } = useTask()
  return (
    <div className="task">
      <button type="button" disabled={isBusy} onClick={() => run(task)}>
        {label}
      </button>
      {outcome}
    </div>
  )
}
