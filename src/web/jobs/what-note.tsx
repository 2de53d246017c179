import type { ReactNode } from 'react'
import type { JobView } from '../api/job-view.ts'
import { useHome } from '../api/queries.ts'
import { shortPath } from '../files/home-paths.ts'
import { FinePrint } from '../shell/texts.ts'
import { whatOf } from './job-words.ts'

/** A line in a row that names the file or command of a job, after its `owner` if one is given. */
export function WhatNote({
  job,
  owner,
}: {
  job: Pick<JobView, 'script' | 'command'>
  owner?: string | undefined
}): ReactNode {
  const home = useHome()
  return (
    <FinePrint lineClamp={2} title={whatOf(job)}>
      {owner !== undefined && `${owner} · `}
      {shortPath(whatOf(job), home)}
    </FinePrint>
  )
}
