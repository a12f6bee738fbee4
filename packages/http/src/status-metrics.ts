/** Renders a server's status object as metrics in the Prometheus text format. */

export interface Instrument<Status, Name extends string = string> {
  readonly name: Name
  readonly type: 'counter' | 'gauge'
  readonly help: string
  /** The name of the Prometheus label, if the metric has several series. */
  readonly label: string | undefined
  /** Returns the metric's value, or a map from each label value to its sample. */
  readonly read: (status: Status) => number | Readonly<Record<string, number>>
}

/** Defines a metric: a counter if its name ends with `_total`, and otherwise a gauge. */
export function instrument<Status, Name extends string>(
  name: Name,
  help: string,
  read: Instrument<Status>['read'],
  label?: string,
): Instrument<Status, Name> {
  return { name, type: name.endsWith('_total') ? 'counter' : 'gauge', help, label, read }
}

export function metricsText<Status>(instruments: readonly Instrument<Status>[], status: Status): string {
  return instruments
    .map(({ name, type, help, label, read }) => {
      const value = read(status)
      const values =
        typeof value === 'number'
          ? [`${name} ${value}\n`]
          : Object.entries(value).map(([key, each]) => `${name}{${label}="${key}"} ${each}\n`)
      return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${values.join('')}`
    })
    .join('')
}
