/** The ways to define when a schedule runs; `custom` is a cron expression. */
export const PRESETS = ['hourly', 'daily', 'weekdays', 'weekly', 'monthly', 'custom'] as const

/** A way to define when a schedule runs. */
export type CronPreset = (typeof PRESETS)[number]

/** The choices in the form that define when a schedule runs. */
export interface CronChoice {
  readonly preset: CronPreset
  /** The time of day, such as `07:30`; for `hourly` only the minute counts. */
  readonly time: string
  /** 0 is Sunday. */
  readonly weekday: number
  /** Day of the month, from 1. */
  readonly day: number
  /** The expression for `custom`. */
  readonly cron: string
}

export const USUAL_CHOICE: CronChoice = {
  preset: 'daily',
  time: '06:00',
  weekday: 1,
  day: 1,
  cron: '0 6 * * *',
}

/** Builds the cron expression of a choice; empty if no time is chosen. */
export function toCron({ preset, time, weekday, day, cron }: CronChoice): string {
  if (preset === 'custom') return cron.trim()
  const [hour, minute] = time.split(':').map(Number)
  if (hour === undefined || minute === undefined || Number.isNaN(hour + minute)) return ''
  switch (preset) {
    case 'hourly':
      return `${minute} * * * *`
    case 'daily':
      return `${minute} ${hour} * * *`
    case 'weekdays':
      return `${minute} ${hour} * * 1-5`
    case 'weekly':
      return `${minute} ${hour} * * ${weekday}`
    case 'monthly':
      return `${minute} ${hour} ${day} * *`
  }
}

/** Finds the choice for a cron expression; `custom` if no other one fits. */
export function parseCronChoice(cron: string): CronChoice {
  const written = cron.trim()
  const [minute = '', hour = '', day = '', , weekday = ''] = written.split(/\s+/)
  const at = `${hour === '*' ? '00' : hour.padStart(2, '0')}:${minute.padStart(2, '0')}`
  const time = /^([01]\d|2[0-3]):[0-5]\d$/.test(at) ? at : USUAL_CHOICE.time
  const base = {
    ...USUAL_CHOICE,
    time,
    cron: written,
    weekday: /^[0-6]$/.test(weekday) ? Number(weekday) : USUAL_CHOICE.weekday,
    day: /^([1-9]|[12]\d|3[01])$/.test(day) ? Number(day) : USUAL_CHOICE.day,
  }
  const preset = PRESETS.find(
    (each) => each !== 'custom' && toCron({ ...base, preset: each }) === written,
  )
  return { ...base, preset: preset ?? 'custom' }
}
