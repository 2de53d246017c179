import { escapeHtml } from '../../system/formats/escape-html.ts'

/** Returns a page of a node that needs no other file. `head` and `body` are HTML. */
export function statusPage(
  heading: string,
  { head = '', body }: { head?: string; body: string },
): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="referrer" content="no-referrer">${head}
<title>${escapeHtml(heading)} · Atelier</title>
<style>
  :root { color-scheme: light dark; --page: #f6f7f9; --body: #fff; --text: #1b1d20; --dimmed: #545b62;
    --line: #dde1e6; --action: #3b5bdb; --on-action: #fff }
  @media (prefers-color-scheme: dark) { :root { --page: #17181b; --body: #1f2125; --text: #e3e5e8;
    --dimmed: #b0b5bc; --line: #3b3f46; --action: #91a7ff; --on-action: #17181b } }
  * { box-sizing: border-box }
  body { margin: 0; padding: 12vh 1rem 2rem; background: var(--page); color: var(--text);
    font: 1rem/1.55 system-ui, -apple-system, "Segoe UI", Roboto, sans-serif; overflow-wrap: anywhere }
  main { max-width: 34rem; margin: 0 auto; padding: 2rem; border: 1px solid var(--line);
    border-radius: 1rem; background: var(--body) }
  h1 { margin: 0 0 .75rem; font-size: 1.5rem; line-height: 1.3; font-weight: 650 }
  p { margin: 0 0 1rem }
  nav { display: flex; flex-wrap: wrap; gap: .75rem; margin: 1.5rem 0 }
  a { padding: .5rem 1.1rem; border: 1px solid var(--action); border-radius: .5rem; color: var(--action);
    font-weight: 600; text-decoration: none }
  a.first { background: var(--action); color: var(--on-action) }
  a:focus-visible { outline: 2px solid var(--action); outline-offset: 3px }
  small { color: var(--dimmed) }
</style>
</head>
<body>
<main>
  <h1>${escapeHtml(heading)}</h1>
  ${body}
</main>
</body>
</html>
`
}
