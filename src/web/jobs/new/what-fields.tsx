import { Radio, Stack, Group } from '@mantine/core'
import type { ReactNode } from 'react'
import { JOB_KINDS } from '../../../jobs/workbench-job.ts'
import { kindOfFile } from '../../../jobs/requests/file-kinds.ts'
import { ValueSelect } from '../../shell/value-select.tsx'
import { KIND_LOOKS } from '../job-kinds.ts'
import { folderOf, type JobDraft, type JobField } from './job-draft.ts'
import { PathField } from './path-field.tsx'
import type { JobChoices } from './job-choices.ts'

const FILE_KINDS = JOB_KINDS.filter((kind) => kind !== 'command' && kind !== 'report')

/** The choice of what to run: a file, or one of the allowed commands if there are any. */
export function WhatFields({
  draft,
  onChange,
  commands,
  problems,
}: {
  draft: JobDraft
  onChange: (changes: Partial<JobDraft>) => void
  commands: JobChoices['commands']
  problems: Partial<Record<JobField, string>>
}): ReactNode {
  const { what, script, kind, command } = draft
  const mustSay = script.trim() !== '' && !script.endsWith('/') && kindOfFile(script) === null
  return (
    <Stack gap="sm">
      {(commands.length > 0 || what === 'command') && (
        <Radio.Group
          label="What to run"
          value={what}
          onChange={(value) => onChange({ what: value === 'command' ? 'command' : 'file' })}
        >
          <Group mt={6} gap="lg">
            <Radio value="file" label="One of my files" />
            <Radio value="command" label="A command of this server" />
          </Group>
        </Radio.Group>
      )}
      {what === 'file' && (
        <PathField
          wanted="script"
          label="Script or notebook"
          placeholder="~/…/analysis.R"
          value={script}
          start={script.includes('/') ? folderOf(script) : null}
          openedFirst={script === ''}
          onChange={(path) => onChange({ script: path, kernel: '' })}
          error={problems.script}
        />
      )}
      {what === 'file' && (mustSay || kind !== null) && (
        <ValueSelect
          label="File type"
          description="The file extension is unknown."
          data={[
            { value: null, label: 'Choose…' },
            ...FILE_KINDS.map((value) => ({ value, label: KIND_LOOKS[value].title })),
          ]}
          value={kind}
          error={problems.kind}
          onChange={(value) => onChange({ kind: value })}
        />
      )}
      {what === 'command' && (
        <ValueSelect
          label="Command"
          data={[
            { value: '', label: 'Choose…' },
            ...commands.map(({ name, title }) => ({ value: name, label: title })),
            ...(command === '' || commands.some(({ name }) => name === command)
              ? []
              : [{ value: command, label: `${command} (not available)` }]),
          ]}
          value={command}
          error={problems.command}
          onChange={(value) => onChange({ command: value })}
        />
      )}
    </Stack>
  )
}
