import type { ReactNode, RefObject } from 'react'
import { JOB_OUTCOMES } from '../../../jobs/job-outcome.ts'
import tools from '../../list/list-tools.module.css'
import { SearchField } from '../../list/search-field.tsx'
import { ValueSelect } from '../../shell/value-select.tsx'
import type { JobFilter } from './job-filter.ts'

const STATES = [
  { value: null, label: 'Any state' },
  { value: 'running', label: 'Not ended' },
  { value: 'ended', label: 'Ended' },
  ...JOB_OUTCOMES.map((state) => ({ value: state, label: state })),
] as const
const TIMES = [
  { value: null, label: 'Any time' },
  { value: 1, label: 'Last 24 hours' },
  { value: 7, label: 'Last 7 days' },
  { value: 30, label: 'Last 30 days' },
] as const

/** The filters of the list of jobs; the key `/` moves the focus to the field `search`. */
export function JobFilterBar({
  filter,
  onChange,
  search,
  clusters,
  isAdministrator,
}: {
  filter: JobFilter
  onChange: (changes: Partial<JobFilter>) => void
  search: RefObject<HTMLInputElement | null>
  clusters: readonly string[]
  isAdministrator: boolean
}): ReactNode {
  const { user, cluster } = filter
  const someCluster = cluster === null || clusters.includes(cluster) ? [] : [cluster]
  return (
    <search className={tools['filters']} data-fields="many" aria-label="Filter jobs">
      <SearchField
        label="Search jobs"
        placeholder="Search by name or script"
        value={filter.text}
        onChange={(text) => onChange({ text })}
        search={search}
      />
      <ValueSelect
        aria-label="State"
        data={STATES}
        value={filter.state}
        onChange={(value) => onChange({ state: value })}
      />
      <ValueSelect
        aria-label="Time"
        data={TIMES}
        value={filter.days}
        onChange={(value) => onChange({ days: value })}
      />
      {(clusters.length > 1 || cluster !== null) && (
        <ValueSelect
          aria-label="Cluster"
          data={[
            { value: null, label: 'Any cluster' },
            ...[...clusters, ...someCluster].map((name) => ({ value: name, label: name })),
          ]}
          value={cluster}
          onChange={(value) => onChange({ cluster: value })}
        />
      )}
      {isAdministrator && (
        <ValueSelect
          aria-label="User"
          data={[
            { value: null, label: 'My jobs' },
            { value: '*', label: 'All jobs' },
            ...(user === null || user === '*' ? [] : [{ value: user, label: `Jobs of ${user}` }]),
          ]}
          value={user}
          onChange={(value) => onChange({ user: value })}
        />
      )}
    </search>
  )
}
