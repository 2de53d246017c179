import { Anchor, Button, Checkbox, Group, Stack } from '@mantine/core'
import { type ReactNode, useState } from 'react'
import { Link } from 'wouter'
import type { SweepJobJson } from '../../../api/jobs/sweep-json.ts'
import { hasSucceeded } from '../../../jobs/job-outcome.ts'
import type { CodeVersion } from '../../../jobs/record/job-record.ts'
import { formatBytes } from '../../../system/formats/format-usage.ts'
import { Cell, FigureCell, Unknown } from '../../shell/card-cell.tsx'
import card from '../../shell/card-table.module.css'
import { CardTable, Head } from '../../shell/card-table.tsx'
import { FinePrint, Hint } from '../../shell/texts.ts'
import { JobSign } from '../job-sign.tsx'
import { RanFor } from '../ran-for.tsx'
import styles from './sweep.module.css'

const PAGE = 100

/** The jobs of a sweep with their values, ends, times and peaks. */
export function SweepTable({
  jobs,
  versions,
}: {
  jobs: readonly SweepJobJson[]
  versions: readonly CodeVersion[]
}): ReactNode {
  const [count, setCount] = useState(PAGE)
  const [hidesSuccess, setHidesSuccess] = useState(false)
  const matching = jobs.filter((job) => !hidesSuccess || !hasSucceeded(job))
  const names = Object.keys(jobs[0]?.values ?? {})
  const isMixed = versions.length > 1
  const versionOf = new Map(
    versions.flatMap((version, index) => version.jobs.map((id) => [id, index + 1])),
  )
  const heads = names.map((name) => <Head key={`value ${name}`}>{name}</Head>)
  return (
    <Stack gap="sm">
      <Checkbox
        label="Hide the jobs that have succeeded"
        checked={hidesSuccess}
        onChange={({ currentTarget }) => setHidesSuccess(currentTarget.checked)}
      />
      <CardTable
        label="Jobs of the sweep"
        columns={['Job', ...heads, 'State', 'Ran for', 'Peak memory', isMixed && 'Code']}
      >
        {matching.slice(0, count).map((job) => (
          <tr key={job.index} role="row" className={card['row']}>
            <td role="cell">
              <Anchor component={Link} href={`/jobs/${job.id}`} fw={600}>
                Job {job.index + 1}
              </Anchor>
              {job.attempt > 1 && <FinePrint>attempt {job.attempt}</FinePrint>}
            </td>
            {names.map((name) => (
              <Cell key={name} label={name} className={styles['value']}>
                {job.values[name]}
              </Cell>
            ))}
            <td role="cell">
              <JobSign job={job} />
              {job.reason !== null && (
                <FinePrint mt={4} lineClamp={3} title={job.reason}>
                  {job.reason}
                </FinePrint>
              )}
            </td>
            <FigureCell label="Ran for">
              <RanFor job={job} />
            </FigureCell>
            <FigureCell label="Peak memory">
              {job.peakMemoryBytes === null ? <Unknown /> : formatBytes(job.peakMemoryBytes)}
            </FigureCell>
            {isMixed && (
              <FigureCell label="Code">
                {versionOf.has(job.id) ? `version ${versionOf.get(job.id)}` : <Unknown />}
              </FigureCell>
            )}
          </tr>
        ))}
      </CardTable>
      {matching.length > count && (
        <Group gap="md">
          <Button variant="default" onClick={() => setCount(count + 5 * PAGE)}>
            Show more
          </Button>
          <Hint>
            These are {count} of {matching.length} jobs.
          </Hint>
        </Group>
      )}
    </Stack>
  )
}
