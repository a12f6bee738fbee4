import type { Position } from '@joinery/core/geojson'

/** Cuts a ring on the globe into rings on a flat map, so that no coast runs across the whole world. */
export function cutRing(ring: readonly Position[]): Position[][] {
  const start = ring[0]?.[0] ?? 0
  let end = start
  const unwrapped = ring.map(([x = 0, y = 0]): [number, number] => {
    end = x + 360 * Math.round((end - x) / 360)
    return [end, y]
  })
  // Only Antarctica goes around the globe.
  if (Math.abs(end - start) > 180) unwrapped.push([end, -90], [start, -90])
  return [-360, 0, 360]
    .map((shift) => clip(unwrapped.map(([x, y]) => [x + shift, y])))
    .filter((part) => part.length > 0)
}

/** Keeps the vertices on the map, and moves their neighbours beyond it onto its edge. */
function clip(ring: readonly [number, number][]): Position[] {
  const isInside = (index: number) => Math.abs(ring.at(index % ring.length)?.[0] ?? 0) < 180
  if (!ring.some((_, i) => isInside(i))) return []
  return ring
    .filter(([, y], i) => y === -90 || [i - 1, i, i + 1].some(isInside))
    .map(([x, y]) => [Math.max(-180, Math.min(180, x)), y])
}
