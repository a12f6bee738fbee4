/** The virtual machines, with filters for region, status, node and name. */
import type { Vm, VmPage } from '@joinery/cluster'
import { type ReactElement, useRef, useState } from 'react'
import { withQuery } from '../api.ts'
import { Table, timeText } from '../ui/parts.tsx'
import { useAnswer } from '../use-answer.ts'
import { useKeys } from '../use-keys.ts'
import { MachineDetail } from './machine-detail.tsx'
import type { Overview } from './use-cluster.ts'

interface Filter {
  readonly region: string
  readonly status: string
  readonly node: string
  readonly prefix: string
}

const PAGE = 100
const noFilter: Filter = { region: '', status: '', node: '', prefix: '' }

interface MachinesProps {
  readonly overview: Overview
  readonly version: number
}

export function Machines({ overview, version }: MachinesProps): ReactElement {
  const [filter, setFilter] = useState(noFilter)
  const [count, setCount] = useState(PAGE)
  const [open, setOpen] = useState<string>()
  const question = withQuery('/v1/vms', { ...filter, natural: '1', partial: '1', limit: `${count}` })
  const { vms = [], next } = useAnswer<VmPage>(question, version).value ?? {}
  const change = (part: Partial<Filter>): void => {
    setFilter({ ...filter, ...part })
    setCount(PAGE)
  }
  return (
    <section className="card">
      <h2>Machines</h2>
      <Filters filter={filter} onChange={change} overview={overview} />
      <p className="hint" aria-live="polite">
        {vms.length === 0
          ? 'No machine matches.'
          : `${vms.length}${next === undefined ? '' : '+'} of ${overview.stats.cluster.vms} machines`}
      </p>
      {vms.length > 0 && <Rows vms={vms} open={open} onOpen={setOpen} />}
      {next !== undefined && (
        <button type="button" onClick={() => setCount(count + PAGE)}>
          Show more
        </button>
      )}
      {open !== undefined && <MachineDetail id={open} version={version} onClose={() => setOpen(undefined)} />}
    </section>
  )
}

interface FiltersProps {
  readonly filter: Filter
  readonly onChange: (part: Partial<Filter>) => void
  readonly overview: Overview
}

function Filters({ filter, onChange, overview: { nodes } }: FiltersProps): ReactElement {
  const search = useRef<HTMLInputElement>(null)
  useKeys({ '/': () => search.current?.focus() })
  const regions = [...new Set(nodes.flatMap(({ region }) => region ?? []))].sort()
  return (
    <form className="filters" onSubmit={(event) => event.preventDefault()}>
      <label>
        Name starts with
        <input
          ref={search}
          type="search"
          aria-keyshortcuts="/"
          value={filter.prefix}
          onChange={(event) => onChange({ prefix: event.target.value })}
        />
      </label>
      <label>
        Status
        <input type="search" value={filter.status} onChange={(event) => onChange({ status: event.target.value })} />
      </label>
      <Choice
        label="Region"
        all="All regions"
        values={regions}
        value={filter.region}
        onChange={(region) => onChange({ region })}
      />
      <Choice
        label="Node"
        all="All nodes"
        values={nodes.map(({ id }) => id)}
        value={filter.node}
        onChange={(node) => onChange({ node })}
      />
    </form>
  )
}

interface ChoiceProps {
  readonly label: string
  readonly all: string
  readonly values: readonly string[]
  readonly value: string
  readonly onChange: (value: string) => void
}

function Choice({ label, all, values, value, onChange }: ChoiceProps): ReactElement {
  return (
    <label>
      {label}
      <select value={value} onChange={(event) => onChange(event.target.value)}>
        <option value="">{all}</option>
        {values.map((each) => (
          <option key={each}>{each}</option>
        ))}
      </select>
    </label>
  )
}

interface RowsProps {
  readonly vms: readonly Vm[]
  readonly open: string | undefined
  readonly onOpen: (id: string) => void
}

const titles = ['Name', 'Status', 'Node', 'Region', 'Cores', 'Memory', 'Disk', 'Address', 'Changed']

function Rows({ vms, open, onOpen }: RowsProps): ReactElement {
  return (
    <Table className="compact" caption="Virtual machines" titles={titles} numbers={['Cores', 'Memory', 'Disk']}>
      {vms.map((vm) => (
        <tr key={vm.id} aria-current={vm.id === open}>
          <th scope="row">
            <button type="button" className="link" onClick={() => onOpen(vm.id)}>
              {vm.id}
            </button>
          </th>
          <td>{vm.status ?? '-'}</td>
          <td>{vm.nodeId ?? '-'}</td>
          <td>{vm.region ?? '-'}</td>
          <td className="number">{vm.cpuCores ?? '-'}</td>
          <td className="number">{vm.memoryMb === undefined ? '-' : `${vm.memoryMb} MB`}</td>
          <td className="number">{vm.diskGb === undefined ? '-' : `${vm.diskGb} GB`}</td>
          <td>{vm.ipAddress ?? '-'}</td>
          <td>
            <small>{timeText(vm.updatedAt)}</small>
          </td>
        </tr>
      ))}
    </Table>
  )
}
