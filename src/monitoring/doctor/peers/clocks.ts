import { z } from 'zod'
import { failed, ok, type Check } from '../check.ts'

const factsBody = z.object({ now: z.number() })
const MAX_MS = 5000

/** Checks that the clocks of all nodes agree, because nodes use them to verify requests from each other. */
export const clocks: Check = {
  name: 'peers-clock',
  area: 'cluster',
  looksAt: 'the clocks of the other nodes',
  dependsOn: ['clock'],
  async run({ peers }) {
    const asked = await peers()
    const reported = await asked.requestAll('/facts', (answer) => ({
      // Compared at the time of arrival; the network delay is only a few ms.
      ahead: factsBody.parse(answer).now - Date.now(),
    }))
    const wrong = reported.find(({ answer }) => Math.abs(answer?.ahead ?? 0) > MAX_MS)
    if (wrong?.answer === undefined) return ok(`The clocks of all ${asked.covered} agree.`)
    const { ahead } = wrong.answer
    const seconds = Math.round(Math.abs(ahead) / 1000)
    return failed(
      `The clock of ${wrong.peer.name} is ${seconds} s ${ahead > 0 ? 'ahead of' : 'behind'} the clock of this server.`,
      'Synchronize the clocks of all nodes: timedatectl set-ntp true',
    )
  },
}
