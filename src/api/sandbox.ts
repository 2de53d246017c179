import type { Middleware } from 'koa'
import { SANDBOX } from '../auth/sandbox-policy.ts'

// The page Files shows an HTML file in two frames. It sends the file to the outer one, which this route serves without an
// origin, and which makes it the inner one. The inner frame inherits the policy. It needs the outer one, because only the
// policy of its parent keeps a frame from navigating itself to a route or a session, with the user's cookie.

const POLICY = [
  SANDBOX,
  "default-src 'none'",
  "script-src 'unsafe-inline' 'unsafe-eval' data: blob:",
  "style-src 'unsafe-inline' data: blob:",
  ...['img', 'font', 'media', 'connect', 'frame', 'worker'].map(
    (kind) => `${kind}-src data: blob:`,
  ),
  "form-action 'none'",
  "frame-ancestors 'self'",
].join('; ')

const PAGE = `<!doctype html>
<html lang="en">
<title>Sandbox</title>
<style>html, body, iframe { display: block; width: 100%; height: 100%; margin: 0; border: 0; background: white }</style>
<iframe title="Content of the file" sandbox="allow-scripts"></iframe>
<script>
  onmessage = ({ source, data }) => {
    if (source !== parent || source === window) return
    const frame = document.querySelector('iframe')
    let loads = 0
    frame.onload = () => ++loads > 1 && parent.postMessage('left', '*')
    // Without this base, links within the page would lead to the outer frame's address.
    frame.srcdoc = data + '<base href="about:srcdoc">'
  }
</script>
</html>`

/** Serves the outer frame. It has no data of the site, so it needs no sign-in. */
export function sandbox(): Middleware {
  return async (ctx, next) => {
    if (ctx.method !== 'GET' || ctx.path !== '/sandbox') return next()
    ctx.set({ 'Content-Security-Policy': POLICY, 'Cache-Control': 'no-cache' })
    ctx.type = 'html'
    ctx.body = PAGE
  }
}
