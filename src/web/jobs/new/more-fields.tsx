import { TextInput } from '@mantine/core'
import type { ReactNode } from 'react'
import { nameProblem } from '../../home/name-problem.ts'
import { baseName, folderOf, type JobDraft, type JobField } from './job-draft.ts'
import { PathField } from './path-field.tsx'

/** The rarely needed fields: name, working directory and webhook. */
export function MoreFields({
  draft,
  onChange,
  problems,
}: {
  draft: JobDraft
  onChange: (changes: Partial<JobDraft>) => void
  problems: Partial<Record<JobField, string>>
}): ReactNode {
  const { what, script, command, workingDirectory } = draft
  const runs = what === 'file' ? script.trim() : command
  const scriptFolder = /^~?\//.test(script) ? folderOf(script.trim()) : null
  return (
    <>
      <TextInput
        label="Name"
        description="Shown in the list of jobs."
        placeholder={baseName(runs) || 'File name'}
        value={draft.name}
        error={nameProblem(draft.name) ?? problems.name}
        onChange={(event) => onChange({ name: event.currentTarget.value })}
      />
      <PathField
        wanted="folder"
        label="Working directory"
        description="The job starts here, and relative paths are resolved from here."
        placeholder={(what === 'file' && scriptFolder) || 'Your home folder'}
        value={workingDirectory}
        start={workingDirectory || scriptFolder}
        onChange={(path) => onChange({ workingDirectory: path })}
        error={problems.workingDirectory}
      />
      <TextInput
        type="url"
        label="Webhook"
        description="Atelier calls this URL when the job has ended."
        placeholder="https://chat.example.org/hooks/…"
        spellCheck={false}
        autoComplete="off"
        maxLength={2000}
        value={draft.webhook}
        error={problems.webhook}
        onChange={(event) => onChange({ webhook: event.currentTarget.value })}
      />
    </>
  )
}
