/** The response of the node to a query, which is repeated whenever the data may have changed. */
import { useEffect, useRef, useState } from 'react'
import { get, Refused } from './api.ts'

export interface Answer<T> {
  /** The latest response. While a new query is running, the response to the previous one. */
  readonly value: T | undefined
  /** The query that `value` belongs to. */
  readonly to: string | undefined
  /** The error of the node. Connection problems are reported by `useLive`. */
  readonly refused: Refused | undefined
}

const nothing = { value: undefined, to: undefined, refused: undefined }

/**
 * The pause before the next query, as a multiple of the duration of the last one: a page must not keep a large node
 * busy.
 */
const REST = 3

/** @param question a path with its parameters; undefined sends no query */
export function useAnswer<T>(question: string | undefined, version: number): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T>>(nothing)
  const latest = useRef(version)
  const ask = useRef<() => Promise<void>>(undefined)

  useEffect(() => {
    if (question === undefined) return
    const end = new AbortController()
    let askedVersion: number | undefined
    let isBusy = false
    let rest: ReturnType<typeof setTimeout> | undefined
    const next = async (): Promise<void> => {
      if (isBusy || askedVersion === latest.current) return
      isBusy = true
      askedVersion = latest.current
      const startMs = performance.now()
      const change = await answerTo<T>(question, end.signal)
      if (end.signal.aborted) return
      setAnswer(change)
      const resume = (): void => {
        isBusy = false
        void next()
      }
      rest = setTimeout(resume, REST * (performance.now() - startMs))
    }
    ask.current = next
    void next()
    return () => {
      end.abort()
      clearTimeout(rest)
    }
  }, [question])

  useEffect(() => {
    latest.current = version
    void ask.current?.()
  }, [version])

  return question === undefined ? nothing : answer
}

/** Returns how to update the previous answer. */
async function answerTo<T>(question: string, signal: AbortSignal): Promise<(before: Answer<T>) => Answer<T>> {
  try {
    const value = await get<T>(question, signal)
    return () => ({ value, to: question, refused: undefined })
  } catch (error) {
    return (before) => (error instanceof Refused ? { ...before, refused: error } : before)
  }
}
