import type { Action } from '../lab.ts'

/** Changes how many jobs a user may run at once, and reloads the configuration. */
export const reload: Action = {
  weight: 3,
  async run({ lab: { site }, random, about }) {
    const jobs = random.between(1, 3)
    about(`jobs = ${jobs}`)
    for (const server of site.servers) {
      const { program, settings } = site.current(server)
      server.reload({ program, settings: { ...settings, limits: { '*': { jobs } } } })
    }
  },
}
