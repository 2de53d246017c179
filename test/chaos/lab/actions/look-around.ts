import { readJobs } from '../jobs.ts'
import type { Action } from '../lab.ts'

/** Reads the person's own jobs, and asks for the work of others. The rule of secrets judges the answers. */
export const lookAround: Action = {
  weight: 4,
  async run({ lab, person, random, about }) {
    const { id, name } = random.pick(lab.people)
    about(id)
    await readJobs(lab, person)
    const lists = ['jobs', 'sessions', 'schedules'].map((list) => `/${list}?user=*`)
    for (const path of [...lists, '/secrets', '/audit', `/users/${name}`, `/users/${name}/export`])
      if ((await person.request('GET', path)).status === 500) throw new Error(`GET ${path}: 500`)
  },
}
