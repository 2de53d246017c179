import { failed, ok, skipped, type Check } from '../check.ts'
import { Browser, isOpen } from './browser.ts'

/** Checks that the load balancer forwards WebSockets, which all IDEs need. */
export const websocket: Check = {
  name: 'websocket',
  area: 'sessions',
  looksAt: 'whether the public address forwards WebSockets',
  dependsOn: ['public-url'],
  async run({ publicUrl, life }) {
    if (publicUrl === undefined) return skipped('The public address is unknown.')
    if ((await life()) !== 'runs') return skipped('No node is running here.')
    // A node answers /health with 200, but a WebSocket request for the same path with 404.
    const answer = await new Browser({ address: publicUrl }).upgrade('/health')
    if (isOpen(answer)) {
      answer.destroy()
      return failed(
        `${publicUrl} opens WebSockets itself instead of forwarding them.`,
        'Configure the load balancer to forward them to the nodes.',
      )
    }
    if (answer.status === 404) return ok(`${publicUrl} forwards WebSockets.`)
    return failed(
      `${publicUrl} does not forward WebSockets, so IDEs open and then lose their connection.`,
      'Configure the load balancer to use HTTP/1.1 and to forward the headers Upgrade and Connection (nginx: see the examples in nginx/).',
    )
  },
}
