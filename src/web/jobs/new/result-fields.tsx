import { NumberInput } from '@mantine/core'
import type { ReactNode } from 'react'
import { hasDocument } from '../../../jobs/requests/job-result.ts'
import { ValueSelect } from '../../shell/value-select.tsx'
import { folderOf, kindOf } from './job-draft.ts'
import { PathField } from './path-field.tsx'
import type { JobForm } from './use-job-form.ts'

const HTML_CHOICES = [
  { value: null, label: 'HTML only for readers, with no code' },
  { value: 'with-code', label: 'HTML with code' },
  { value: 'without-code', label: 'HTML without code' },
  { value: 'none', label: 'No HTML' },
] as const

/** What a notebook or report produces and where, and how many of these results a schedule keeps. */
export function ResultFields({
  form: { draft, change, problems },
  isSchedule,
}: {
  form: JobForm
  isSchedule: boolean
}): ReactNode {
  const kind = kindOf(draft)
  if (!hasDocument(kind)) return null
  const scriptFolder = /^~?\//.test(draft.script) ? folderOf(draft.script.trim()) : null
  return (
    <>
      {kind === 'notebook' && (
        <ValueSelect
          label="Also produce"
          description="Without HTML, readers get the notebook with its code."
          data={[...HTML_CHOICES]}
          value={draft.html}
          onChange={(html) => change({ html })}
        />
      )}
      <PathField
        wanted="folder"
        label="Folder for results"
        description="The job creates it if it is missing."
        placeholder={scriptFolder ?? 'The folder of the file'}
        value={draft.resultsFolder}
        start={draft.resultsFolder || scriptFolder}
        onChange={(resultsFolder) => change({ resultsFolder })}
        error={problems.results}
      />
      {isSchedule && (
        <NumberInput
          label="Results to keep"
          description="The schedule removes its older results, unless they were changed."
          placeholder="All"
          hideControls
          min={1}
          max={1000}
          allowDecimal={false}
          allowNegative={false}
          value={draft.keep ?? ''}
          onChange={(keep) => change({ keep: typeof keep === 'number' ? keep : null })}
        />
      )}
    </>
  )
}
