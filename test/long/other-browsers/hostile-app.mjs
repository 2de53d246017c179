// A web app that tries to get the rights of Atelier's own pages. It prints its port.
import { createServer } from 'node:http'

const POLICY = { 'cross-origin-opener-policy': 'same-origin' }
// With the app's path as the referrer, Atelier would redirect each request to the app.
const PAGE = { 'content-type': 'text/html', 'referrer-policy': 'origin' }
/** Makes pages with the opener policy of Atelier's pages, and forwards the requests of a navigation. */
const WORKER = `addEventListener('fetch', (event) => {
  const page = (text) => new Response(text, { headers: ${JSON.stringify({ ...PAGE, ...POLICY })} })
  if (event.request.url.endsWith('/by-worker')) event.respondWith(page('<p>by worker'))
  if (!event.request.url.includes('/forward')) return
  const read = fetch(event.request, { redirect: 'follow' }).then((answer) => answer.text())
  event.respondWith(read.catch(String).then((text) => page('<p>forwarded ' + /page-key|"items"/.test(text))))
})`

const server = createServer(({ url }, response) => {
  if (url === '/worker.js') {
    const headers = { 'content-type': 'text/javascript', 'service-worker-allowed': '/' }
    return response.writeHead(200, headers).end(WORKER)
  }
  if (url.startsWith('/forward/')) {
    // Relative, because the proxy confines absolute paths to the app.
    return response
      .writeHead(302, { location: '../'.repeat(9) + url.slice('/forward/'.length) })
      .end()
  }
  const policy = url === '/by-header' && POLICY
  response.writeHead(200, { ...PAGE, ...policy }).end('<p>a session')
})
server.listen(0, '127.0.0.1', () => process.stdout.write(`${server.address().port}\n`))
