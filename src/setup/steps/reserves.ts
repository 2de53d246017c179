import { planCapacity } from '../capacity.ts'
import { PATHS } from '../paths.ts'
import { run, type Step, type StepContext, write } from '../step.ts'

/** Reserves memory for Atelier, its database and the system. */
export function reservesStep({ server }: StepContext): Step {
  // The low number lets "systemctl set-property" win, whose files begin with 50.
  const dropIn = (slice: string, comment: string, setting: string) =>
    write(`${PATHS.units}/${slice}.d/10-atelier-setup.conf`, `# ${comment}\n[Slice]\n${setting}\n`)
  return {
    name: 'reserves',
    title: 'Memory for Atelier',
    plan() {
      const { sessionsPercent, protectedMib } = planCapacity(server)
      return {
        actions: [
          dropIn(
            'atelier-sessions.slice',
            'All sessions and jobs together leave the rest of the memory to the server.',
            `MemoryMax=${sessionsPercent}%`,
          ),
          dropIn(
            'system.slice',
            "If memory runs low, Linux keeps the code of the system's services in memory.",
            `MemoryMin=${protectedMib}M`,
          ),
          run('systemctl', 'daemon-reload'),
        ],
      }
    },
  }
}
