import { PATHS } from './paths.ts'
import { type Action, run, write } from './step.ts'

/** Returns the actions that install a service with its timer. `schedule` has the lines of the section [Timer]. */
export function installTimer(name: string, service: string, schedule: string): readonly Action[] {
  const [description] = /^Description=.*/m.exec(service) ?? []
  const timer = `[Unit]\n${description}\n\n[Timer]\n${schedule}\n\n[Install]\nWantedBy=timers.target\n`
  return [
    write(`${PATHS.units}/${name}.service`, service),
    write(`${PATHS.units}/${name}.timer`, timer),
    run('systemctl', 'daemon-reload'),
    run('systemctl', 'enable', '--now', `${name}.timer`),
  ]
}
