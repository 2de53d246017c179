import { openKernel, startKernel } from '../../../fixtures/sessions/kernel.ts'
import { inBackground, startWriter } from '../folders.ts'
import type { Action } from '../lab.ts'
import { sessionOf } from '../sessions.ts'

/** Starts a writer from a cell in Jupyter. The kernel must still know how many cells it has run. */
export const runCell: Action = {
  weight: 8,
  async run(turn) {
    const session = await sessionOf(turn, 'jupyterlab')
    const { browser } = turn.person
    const { id, inputs } = session.console ?? {
      id: (await startKernel(browser, session.url)).id,
      inputs: 0,
    }
    session.console = undefined
    await startWriter(turn, { session: session.id }, async (words) => {
      const code = `import os; os.system("${inBackground(words)}"); inputs = globals().get("inputs", 0) + 1; print(inputs)`
      const printed = await openKernel(browser, session.url, id).run(code)
      if (Number(printed) !== inputs + 1) throw new Error(`cell ${inputs + 1} printed ${printed}`)
    })
    session.console = { id, inputs: inputs + 1 }
  },
}
