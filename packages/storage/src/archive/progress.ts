/** Reports 0, then returns a function that increments the count and reports it. */
export function counter(report: (done: number) => void): () => void {
  let done = 0
  report(done)
  return () => {
    done += 1
    report(done)
  }
}
