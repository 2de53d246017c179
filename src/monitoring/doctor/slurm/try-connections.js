// Runs with `node -e` on a compute node: connects to each URL in its arguments, prints a line of JSON with the results, and
// then waits until it is stopped. Its connections close at once.
/* oxlint-disable no-console, no-restricted-globals */
const { connect } = require('node:net')
const tries = process.argv.slice(1).map(
  (url) =>
    new Promise((resolve) => {
      const { hostname, port, protocol } = new URL(url)
      const socket = connect({
        host: hostname.replace(/[[\]]/g, ''),
        port: port || (protocol === 'https:' ? 443 : 80),
      })
      const end = (error) => {
        socket.destroy()
        resolve({ url, error })
      }
      socket
        .setTimeout(5000, () => end('ETIMEDOUT'))
        .on('connect', () => end(null))
        .on('error', ({ code }) => end(code))
    }),
)
void Promise.all(tries).then((ways) => console.log(JSON.stringify({ ways })))
setTimeout(() => {}, 120000)
