import type { NewMail } from '../../deliveries/mail/mail.ts'

export interface Lapse {
  readonly user: string
  readonly name: string
  readonly endsAt: Date
}

/** Returns the mail about a connection that has lapsed. */
export function lapseMail({ user, name, endsAt }: Lapse): NewMail {
  return {
    occasion: `${name} ${endsAt.toISOString()}`,
    user,
    kind: 'connections',
    subject: `Your connection to ${name} has lapsed`,
    lines: [
      `Your sessions, jobs and schedules cannot reach ${name} until you choose "Connect" on the page Settings.`,
    ],
    page: '/settings',
  }
}
