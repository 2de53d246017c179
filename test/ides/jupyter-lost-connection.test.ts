import { readFileSync } from 'node:fs'
import { runInNewContext } from 'node:vm'
import t from 'tap'

const SCRIPT = readFileSync(
  new URL('../../src/ides/jupyter/jupyter-extension.js', import.meta.url),
  'utf8',
)

t.test('only the dialog about the lost connection closes, when the server responds', async (t) => {
  const events: string[] = []
  const dialogOf = (name: string) => ({
    isDisposed: false,
    reject() {
      events.push(`${name} closes`)
      this.isDisposed = true
    },
  })
  const tracker = [dialogOf('a question')]
  const answers = ['offline', '503', '200']
  const page = {
    window: { open: () => undefined },
    document: {
      head: { appendChild: () => ({}) },
      createElement: () => ({}),
      addEventListener: () => undefined,
    },
    setTimeout: (resolve: () => void) => setImmediate(resolve),
    AbortSignal,
    async fetch() {
      const answer = answers.shift()
      if (answer === undefined) for (const each of tracker) each.isDisposed = true
      events.push(answer ?? 'asks again')
      if (answer === 'offline') throw new Error(answer)
      return { ok: answer === '200' }
    },
    show: () => tracker.push(dialogOf('the error')),
    tracker,
  }
  await runInNewContext(`${SCRIPT}\nshowWhileOffline(show, { tracker }, '/')`, page)
  t.strictSame(events, ['offline', '503', '200', 'the error closes'])
})
