import { Checkbox } from '@mantine/core'
import type { ReactNode } from 'react'
import { FALLBACK_ADVICE, FALLBACK_VARIABLE } from '../../../jobs/requests/allow-fallback.ts'
import type { JobForm } from './use-job-form.ts'

/** Offers to run a job that would be refused, because it cannot have what its file or project names. */
export function FallbackField({
  form: { draft, change, programs, directives },
}: {
  form: JobForm
}): ReactNode {
  const others = draft.environment.filter(({ name }) => name !== FALLBACK_VARIABLE)
  const isAllowed = others.length < draft.environment.length
  const reasons = [
    ...(programs.refusals ?? []),
    ...(directives?.directives ?? []).map(({ reason }) => reason ?? ''),
  ]
  // The advice is in parentheses, and may follow other advice there.
  if (!isAllowed && !reasons.some((reason) => reason.endsWith(FALLBACK_ADVICE.slice(1))))
    return null
  const key = Math.max(0, ...others.map((variable) => variable.key)) + 1
  const allowed = [...others, { key, name: FALLBACK_VARIABLE, value: 'yes' }]
  return (
    <Checkbox
      label="Run anyway"
      description="Like --allow-fallback: the job runs with a warning, and its result may differ."
      checked={isAllowed}
      onChange={({ currentTarget }) =>
        change({ environment: currentTarget.checked ? allowed : others })
      }
    />
  )
}
