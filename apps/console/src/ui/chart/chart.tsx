/**
 * A chart over time. Its legend has the values at the chosen time, or the latest ones. The time is chosen with the
 * pointer, or with the arrow keys, and several charts can share it.
 */
import type { PointerEvent, ReactElement } from 'react'
import { LEFT, type Line, Plot, type PlotProps } from './plot.tsx'
import { clockText, nearest } from './scale.ts'
import { useWidth } from './use-width.ts'

export interface ChartProps extends Omit<PlotProps, 'width' | 'chosen'> {
  readonly title: string
  /** What is measured. */
  readonly note: string
  /** What it says without any value. */
  readonly empty: string
  /** The chosen time. */
  readonly chosenMs: number | undefined
  readonly onChoose: (timeMs: number | undefined) => void
}

export function Chart({ title, note, empty, chosenMs, onChoose, ...plot }: ChartProps): ReactElement {
  const [element, width] = useWidth<HTMLDivElement>()
  const { lines, times, fromMs, toMs, stepMs, format } = plot
  const chosen = chosenMs === undefined ? undefined : nearest(times, chosenMs)
  const shown = chosen ?? times.length - 1
  const isEmpty = lines.every(({ values }) => values.every((value) => value === null))
  const textAt = ({ values }: Line, at: number): string => {
    const value = values[at] ?? null
    return value === null ? '-' : format(value)
  }
  const onPointer = ({ clientX, currentTarget }: PointerEvent): void => {
    const { left } = currentTarget.getBoundingClientRect()
    const part = (clientX - left - LEFT) / (width - LEFT)
    onChoose(fromMs + part * (toMs - fromMs))
  }
  return (
    <figure className="card chart">
      <figcaption>
        <h2>{title}</h2>
        <p className="hint">{note}</p>
      </figcaption>
      <dl className="legend">
        {lines.map((line, i) => (
          <div key={line.name} data-line={i}>
            <dt>{line.name}</dt>
            <dd>{textAt(line, shown)}</dd>
          </div>
        ))}
        {chosen !== undefined && (
          <div className="at">
            <dt className="hidden">Time</dt>
            <dd>{clockText(times[chosen] as number, stepMs)}</dd>
          </div>
        )}
      </dl>
      <div ref={element} className="plot" onPointerMove={onPointer} onPointerLeave={() => onChoose(undefined)}>
        {width > 0 && <Plot {...plot} width={width} chosen={chosen} />}
        {isEmpty && <p className="hint">{empty}</p>}
        <input
          type="range"
          aria-label={`${title}, by time`}
          min={0}
          max={Math.max(0, times.length - 1)}
          value={Math.max(0, shown)}
          aria-valuetext={[
            clockText(times[shown] ?? toMs, stepMs),
            ...lines.map((line) => `${line.name} ${textAt(line, shown)}`),
          ].join(', ')}
          onChange={({ target }) => onChoose(times[Number(target.value)])}
          onBlur={() => onChoose(undefined)}
        />
      </div>
    </figure>
  )
}
