import { signedInLaptop } from '../../../fixtures/clients/laptop.ts'
import { RUN } from '../../site/fixture-scope.ts'
import { inBackground, startWriter } from '../folders.ts'
import type { Action } from '../lab.ts'
import { sessionOf } from '../sessions.ts'

/** Starts a writer over SSH from the person's laptop. */
export const useSsh: Action = {
  weight: 5,
  async run(turn) {
    const { person, random } = turn
    const { id } = await sessionOf(
      turn,
      person.sessions.has('rstudio') && random.chance(30) ? 'rstudio' : 'jupyterlab',
    )
    const laptop = (person.laptop ??= await signedInLaptop(RUN, person.browser))
    await startWriter(turn, { session: id }, (words) =>
      laptop.output(`ssh ${id}.atelier '${inBackground(words)}'`),
    )
  },
}
