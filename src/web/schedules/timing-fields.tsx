import { Autocomplete, NativeSelect, Stack, Text, TextInput } from '@mantine/core'
import { useMemo, type ReactNode } from 'react'
import { formatMoment } from '../format/format-moment.ts'
import { useNow } from '../live/use-now.ts'
import { ValueSelect } from '../shell/value-select.tsx'
import { Hint } from '../shell/texts.ts'
import { toCron, PRESETS, type CronChoice, type CronPreset } from './cron-choice.ts'
import { ownTimeZone, readCron } from './cron-reading.ts'
import styles from './schedules.module.css'
import { findTimeZone, listTimeZones, matchesTimeZone } from './time-zones.ts'
import type { TimingDraft } from './timing-draft.ts'
import { useSchedules } from './use-schedules.ts'

const PRESET_TITLES: Readonly<Record<CronPreset, string>> = {
  hourly: 'Every hour',
  daily: 'Every day',
  weekdays: 'Monday to Friday',
  weekly: 'Every week',
  monthly: 'Every month',
  custom: 'Other (cron expression)',
}
const WEEKDAYS = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday']

interface TimingProps {
  timing: TimingDraft
  onChange: (changes: Partial<TimingDraft>) => void
  problems: Partial<Record<'cron' | 'follows' | 'timeZone', string>>
}

/** The fields that say when the schedule `own` runs: at its times, or after another one. */
export function TimingFields({ own, ...props }: TimingProps & { own?: string }): ReactNode {
  const { timing, onChange, problems } = props
  const others = useSchedules().data?.filter(({ id }) => id !== own) ?? []
  return (
    <Stack gap="md">
      {others.length > 0 && (
        <ValueSelect
          label="Start"
          data={[
            { value: null, label: 'At regular times' },
            ...others.map(({ id, name }) => ({ value: id, label: `When “${name}” has succeeded` })),
          ]}
          value={timing.follows}
          error={problems.follows}
          onChange={(follows) => onChange({ follows })}
        />
      )}
      {timing.follows === null && <TimeFields {...props} />}
      <RuleFields {...props} />
    </Stack>
  )
}

/** The fields for the times of a schedule, with a preview of the next runs. */
function TimeFields({ timing, onChange, problems }: TimingProps): ReactNode {
  const { choice } = timing
  const timeZone = findTimeZone(timing.timeZone)
  const choose = (changes: Partial<CronChoice>): void =>
    onChange({ choice: { ...choice, ...changes } })
  return (
    <>
      <div className={styles['when']}>
        <ValueSelect
          label="How often"
          data={PRESETS.map((value) => ({ value, label: PRESET_TITLES[value] }))}
          value={choice.preset}
          onChange={(preset) => choose({ preset, cron: toCron(choice) || choice.cron })}
        />
        {choice.preset === 'weekly' && (
          <ValueSelect
            label="On"
            data={WEEKDAYS.map((label, day) => ({ value: day, label }))}
            value={choice.weekday}
            onChange={(value) => choose({ weekday: value })}
          />
        )}
        {choice.preset === 'monthly' && (
          <NativeSelect
            label="On day"
            data={Array.from({ length: 31 }, (_, n) => String(n + 1))}
            value={String(choice.day)}
            onChange={({ currentTarget: { value } }) => choose({ day: Number(value) })}
          />
        )}
        {choice.preset === 'hourly' && (
          <NativeSelect
            label="At minute"
            data={Array.from({ length: 60 }, (_, n) => String(n))}
            value={String(Number(choice.time.split(':')[1] ?? 0))}
            onChange={({ currentTarget: { value } }) =>
              choose({ time: `00:${value.padStart(2, '0')}` })
            }
          />
        )}
        {choice.preset === 'custom' && (
          <TextInput
            label="Cron expression"
            placeholder="30 6 * * 1-5"
            spellCheck={false}
            autoComplete="off"
            maxLength={200}
            value={choice.cron}
            error={problems.cron}
            onChange={(event) => choose({ cron: event.currentTarget.value })}
          />
        )}
        {choice.preset !== 'custom' && choice.preset !== 'hourly' && (
          <TextInput
            type="time"
            label="At"
            required
            withAsterisk={false}
            value={choice.time}
            error={problems.cron}
            onChange={(event) => choose({ time: event.currentTarget.value })}
          />
        )}
        <Autocomplete
          label="Time zone"
          data={listTimeZones([ownTimeZone()])}
          filter={({ options, search }) =>
            // A complete name would hide all others.
            search === timeZone
              ? options
              : options.filter(
                  (option) => 'value' in option && matchesTimeZone(option.value, search),
                )
          }
          value={timing.timeZone}
          error={problems.timeZone}
          spellCheck={false}
          onFocus={({ currentTarget }) => currentTarget.select()}
          onChange={(text) => onChange({ timeZone: text })}
          maxDropdownHeight={240}
        />
      </div>
      <Reading choice={choice} timeZone={timeZone} />
    </>
  )
}

function RuleFields({ timing: { follows, missed, overlap }, onChange }: TimingProps): ReactNode {
  return (
    <div className={styles['when']}>
      {follows === null && (
        <ValueSelect
          label="If the servers were down at that time"
          data={[
            { value: 'skip', label: 'Skip that run' },
            { value: 'once', label: 'Run once when they are back' },
          ]}
          value={missed}
          onChange={(value) => onChange({ missed: value })}
        />
      )}
      <ValueSelect
        label="If the previous run is still going"
        data={[
          { value: 'skip', label: 'Skip that run' },
          { value: 'allow', label: 'Run both in parallel' },
        ]}
        value={overlap}
        onChange={(value) => onChange({ overlap: value })}
      />
    </div>
  )
}

function Reading({
  choice,
  timeZone,
}: {
  choice: CronChoice
  timeZone: string | undefined
}): ReactNode {
  const now = useNow(30_000)
  const { words, next, problem } = useMemo(() => {
    const refused = (text: string) => ({ words: null, next: [], problem: text })
    const cron = toCron(choice)
    if (timeZone === undefined)
      return refused('Choose a time zone from the list, such as Asia/Tokyo.')
    if (cron === '' && choice.preset !== 'custom') return refused('Enter a complete time in “At”.')
    return readCron(cron, timeZone, now)
  }, [choice, timeZone, now])
  return (
    <div className={styles['reading']} role="status" aria-label="Next runs">
      {problem !== null && (
        <Text size="sm" c="var(--mantine-color-error)">
          {problem}
        </Text>
      )}
      {words !== null && (
        <>
          <Text size="sm" fw={600}>
            {words}
            {timeZone !== ownTimeZone() && `, in ${timeZone}`}
          </Text>
          <Hint>{timeZone === ownTimeZone() ? 'Next runs' : 'Next runs in your time zone'}</Hint>
          <ol className={styles['next']}>
            {next.map((time) => (
              <li key={time.getTime()}>{formatMoment(time.getTime(), now)}</li>
            ))}
          </ol>
        </>
      )}
    </div>
  )
}
