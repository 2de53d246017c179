import { IconX } from '@tabler/icons-react'
import type { ReactNode } from 'react'
import type { UsageJson } from '../../api/admin/usage-json.ts'
import { USAGE_KEYS, usagePeriod } from '../../database/history/usage-report.ts'
import { AdminHead } from '../admin/admin-head.tsx'
import { AdministratorsOnly } from '../admin/administrators-only.tsx'
import { useRead } from '../api/use-read.ts'
import history from '../history/history.module.css'
import { ListLoading } from '../list/list-loading.tsx'
import { SortSelect } from '../list/sort-select.tsx'
import { useAddressFilter } from '../list/use-address-filter.ts'
import { useNow } from '../live/use-now.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { usePageHeading } from '../shell/page.tsx'
import { ValueSelect } from '../shell/value-select.tsx'
import { EmptyNote, Hint } from '../shell/texts.ts'
import {
  formatMonth,
  offeredMonths,
  parseUsageFilter,
  USAGE_SORTS,
  usageQuery,
  type UsageFilter,
} from './usage-filter.ts'
import { USAGE_TITLES, usageSort, UsageTable } from './usage-table.tsx'
import { DownloadButton } from '../list/list-buttons.tsx'
import { SmallButton } from '../shell/buttons.tsx'

const ADDRESS = { path: '/admin/usage', parse: parseUsageFilter, write: usageQuery }

/** The usage by user, group or month, for administrators. */
export function UsagePage(): ReactNode {
  return (
    <AdministratorsOnly right="usage">
      <Usage />
    </AdministratorsOnly>
  )
}

function Usage(): ReactNode {
  const heading = usePageHeading('Usage')
  const [filter, change] = useAddressFilter(ADDRESS)
  const path = `/usage?${usageQuery({ ...filter, sort: null })}`
  const { data, error, refetch } = useRead<UsageJson>(['usage', path], path)
  return (
    <>
      <AdminHead title="Usage" heading={heading} />
      <Filters filter={filter} onChange={change} />
      <div className={history['tools']}>
        {(['user', 'group'] as const)
          .filter((key) => filter[key] !== null)
          .map((key) => (
            <SmallButton
              key={key}
              maw="100%"
              aria-label={`Remove the filter: only the ${key} ${filter[key]}`}
              rightSection={<IconX size={14} aria-hidden />}
              onClick={() => {
                change({ [key]: null })
                heading.current?.focus()
              }}
            >
              Only the {key} {filter[key]}
            </SmallButton>
          ))}
        <DownloadButton path={`${path}&format=csv`} as="CSV" />
      </div>
      <LoadProblem title="The usage could not be loaded" error={error} onRetry={refetch} />
      {data === undefined && error === null && <ListLoading what="usage" />}
      {data?.items.length === 0 && <EmptyNote>No session or job ran in this period.</EmptyNote>}
      {data !== undefined && data.items.length > 0 && (
        <UsageTable
          report={data}
          filter={filter}
          onSort={(sort) => change({ sort })}
          onOpen={(details) => {
            // An earlier change that has not reached the address yet would undo the link.
            change(details)
            heading.current?.focus()
          }}
        />
      )}
      <Hint mt="md">
        Processor and memory hours are measured, and GPU hours are requested. Months begin and end
        in UTC.
        {filter.by === 'group' &&
          ' A run counts fully in each group that its user had then, and once in the total.'}
      </Hint>
    </>
  )
}

function Filters({
  filter,
  onChange,
}: {
  filter: UsageFilter
  onChange: (changes: Partial<UsageFilter>) => void
}): ReactNode {
  const now = new Date(useNow(60_000))
  const { from, to } = usagePeriod(filter, now)
  const months = offeredMonths(now, [from, to]).map((value) => ({
    value,
    label: formatMonth(value),
  }))
  return (
    <search className={history['filters']} aria-label="Choose the usage">
      <ValueSelect
        label="By"
        data={USAGE_KEYS.map((value) => ({ value, label: USAGE_TITLES[value] }))}
        value={filter.by}
        onChange={(value) => onChange({ by: value, sort: null })}
      />
      <ValueSelect
        label="First month"
        data={months}
        value={from}
        onChange={(value) => onChange({ from: value, to: value > to ? value : to })}
      />
      <ValueSelect
        label="Last month"
        data={months}
        value={to}
        onChange={(value) => onChange({ from: value < from ? value : from, to: value })}
      />
      <SortSelect
        label="Order"
        columns={USAGE_SORTS.map((by) => ({
          by,
          title: USAGE_TITLES[by === 'name' ? filter.by : by],
        }))}
        sort={usageSort(filter)}
        onSort={(sort) => onChange({ sort })}
      />
    </search>
  )
}
