/** Creates a progress counter. Reports 0 immediately; each call to the returned function reports the next count. */
export function counter(report: (done: number) => void): () => void {
  let done = 0
  report(done)
  return () => {
    done += 1
    report(done)
  }
}
