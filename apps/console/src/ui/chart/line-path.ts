/**
 * Turns values into the lines of a chart. A line is interrupted where there is no value, and where points are missing.
 */

export interface Spot {
  readonly x: number
  /** Undefined where there is no value. */
  readonly y: number | undefined
}

type Drawn = Spot & { readonly y: number }

/** @param gap the distance at which a point is missing */
export function runsOf(spots: readonly Spot[], gap: number): readonly (readonly Drawn[])[] {
  const runs: Drawn[][] = []
  let before: Drawn | undefined
  for (const { x, y } of spots) {
    const spot = y === undefined ? undefined : { x, y }
    if (spot !== undefined) {
      if (before === undefined || x - before.x > gap) runs.push([])
      runs.at(-1)?.push(spot)
    }
    before = spot
  }
  return runs
}

/** A run of one point is a short stroke, which would be invisible otherwise. */
export function linePath(runs: ReturnType<typeof runsOf>): string {
  return runs
    .map((run) => {
      const points = run.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`)
      return points.length === 1 ? `M${points[0]}h1` : `M${points.join('L')}`
    })
    .join('')
}

/** The area between the lines and the bottom. */
export function areaPath(runs: ReturnType<typeof runsOf>, bottom: number): string {
  return runs
    .filter((run) => run.length > 1)
    .map((run) => `${linePath([run])}V${bottom}H${run[0]?.x.toFixed(1)}Z`)
    .join('')
}
