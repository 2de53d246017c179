import { Text } from '@mantine/core'
import type { ReactNode } from 'react'
import type { MailJson } from '../../api/mail/mail.ts'
import { SENT_IN_PART, WARNING_KINDS, type WarningKind } from '../../deliveries/mail/mail.ts'
import { useMay } from '../admin/use-may.ts'
import { useChange, useRead } from '../api/use-read.ts'
import { formatExactly } from '../format/format-moment.ts'
import { LoadProblem } from '../shell/load-problem.tsx'
import { showProblem } from '../shell/show-problem.ts'
import { Hint } from '../shell/texts.ts'
import { Section } from './section.tsx'
import { SwitchSetting } from './switch-setting.tsx'

const CHOICES: Readonly<Record<WarningKind, { label: string; description: string }>> = {
  schedules: {
    label: 'Failing schedules',
    description: 'At the first failure, and when the schedule works again.',
  },
  deadlines: { label: 'Maintenance', description: 'Before it stops one of your sessions or jobs.' },
  servers: { label: 'Lost servers', description: 'If one of your sessions or jobs ran there.' },
  connections: {
    label: 'Lapsed connections',
    description: 'If you must connect to a service again.',
  },
  publications: {
    label: 'Publications',
    description: 'If a published app fails, or the result of a schedule is not published.',
  },
  disks: { label: 'Full disks', description: 'Before the disk of the home directories is full.' },
}

const STATES = { waiting: 'Waiting', delivered: 'Sent', failed: 'Not sent' } as const

/** Lets users choose their mails, and shows what became of the last ones. */
export function MailSection(): ReactNode {
  const { data, error, refetch } = useRead<MailJson>(['mail'], '/mail')
  const change = useChange(['mail'], (api, muted: readonly WarningKind[]) =>
    api
      .request('PATCH', '/mail', { body: { muted } })
      .catch((problem: Error) => showProblem('Your choice could not be saved', problem)),
  )
  const may = useMay()
  const muted = change.isPending ? change.variables : (data?.muted ?? [])
  return (
    <Section title="Mail">
      <LoadProblem
        title="Your settings for mail could not be loaded"
        error={error}
        onRetry={refetch}
      />
      {data && (
        <>
          <Hint>
            {data.address === null
              ? 'Atelier knows no address for you. Ask your administrator.'
              : `Atelier writes to ${data.address} about:`}
          </Hint>
          {WARNING_KINDS.filter((kind) => kind !== 'disks' || may('usage')).map((kind) => (
            <SwitchSetting
              key={kind}
              {...CHOICES[kind]}
              checked={!muted.includes(kind)}
              onChange={(isOn) =>
                change.mutate(isOn ? muted.filter((each) => each !== kind) : [...muted, kind])
              }
            />
          ))}
          {data.items.length > 0 && <LastMails mails={data.items} />}
        </>
      )}
    </Section>
  )
}

function LastMails({ mails }: { mails: MailJson['items'] }): ReactNode {
  return (
    <details
      open={mails.some(({ problem }) => problem !== null)}
      style={{ overflowWrap: 'anywhere' }}
    >
      <summary>Your last mails</summary>
      {mails.map(({ id, subject, reader, state, problem, createdAt }) => (
        <Text key={id} size="sm" mt="xs">
          <b>{subject}</b>
          <br />
          {formatExactly(createdAt)}, to {reader ?? 'you'}:{' '}
          {problem?.startsWith(SENT_IN_PART) ? '' : `${STATES[state]}. `}
          {problem}
        </Text>
      ))}
    </details>
  )
}
