import { type Event, eventsOf, type History } from '../../history.ts'
import type { Finding } from '../../rules/facts.ts'
import type { Permission } from '../events.ts'

/** Each account can read and write exactly what the model allows. */
export function checkAccess(history: History): readonly Finding[] {
  return eventsOf(history, 'permissions').flatMap(({ at, seen }) =>
    seen
      .filter((each) => each.can !== allowedFor(each))
      .map((each) => ({
        at,
        subject: /folder-\d+/.exec(each.path)?.[0] ?? each.path,
        text: `${each.person} (${each.place}) has "${each.can}" instead of "${allowedFor(each)}" for ${each.path}.`,
      })),
  )
}

function allowedFor({ place, strangerCan }: Event<'permissions'>['seen'][number]): Permission {
  if (place === 'other team') return ''
  // The umask decides who can read in a home, but a membership must not.
  if (place === 'other home') return strangerCan.includes('r') ? 'r' : ''
  return place === 'reader' ? 'r' : 'rw'
}
