import type { Task } from '../../system/task.ts'

const PERIOD_MS = 60_000

interface WarningDeps {
  readonly isMailOn: () => boolean
  readonly warning: () => Promise<{ readonly step: number; readonly text: string } | null>
  /** Returns the users who may see the sizes of homes. */
  readonly recipients: () => Promise<readonly string[]>
  /** Queues a mail, unless the user has got one for this occasion. */
  readonly send: (user: string, occasion: string, text: string) => Promise<void>
}

/** Returns the task that mails a warning while the disk of the homes fills: once a day for each of its steps. */
export function warnOfFullHomes({ isMailOn, warning, recipients, send }: WarningDeps): Task {
  let sentFor: string | undefined
  return {
    name: 'warn-of-full-homes',
    period: PERIOD_MS,
    async run() {
      const current = isMailOn() ? await warning() : null
      if (current === null) return
      const occasion = `${new Date().toISOString().slice(0, 10)} ${current.step}`
      if (occasion === sentFor) return
      for (const user of await recipients()) await send(user, occasion, current.text)
      sentFor = occasion
    },
  }
}
