import { formatForMail } from '../../system/formats/format-time.ts'
import { escapeHtml } from '../../system/formats/escape-html.ts'

/** What the page of a published job says. It has no values of variables. */
export interface JobFacts {
  readonly name: string
  /** By their labels. */
  readonly facts: Readonly<Record<string, string | Date | null | undefined>>
  readonly args: readonly string[]
  readonly warnings: readonly string[]
  /** The addresses of the other files, by their labels. */
  readonly links: Readonly<Record<string, string>>
  readonly output: { readonly text: string; readonly isCut: boolean }
  readonly packages: readonly string[]
}

const STYLE = `
  :root { color-scheme: light dark; font: 1rem/1.5 system-ui, sans-serif }
  body { max-width: 60rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere }
  th { padding-right: 1.5rem; text-align: left; vertical-align: top; white-space: nowrap }
  pre { padding: 1rem; border: 1px solid GrayText; border-radius: .5rem; overflow: auto }`

/** Returns the page that shows what a job has run. */
export function jobPage({
  name,
  facts,
  args,
  warnings,
  links,
  output,
  packages,
}: JobFacts): string {
  const rows = Object.entries(facts).flatMap(([label, value]) => {
    const text = value instanceof Date ? formatForMail(value) : value
    return text ? [`<tr><th scope="row">${label}</th><td>${escapeHtml(text)}</td></tr>`] : []
  })
  const anchors = Object.entries(links).map(
    ([label, address]) => `<a href="${escapeHtml(address)}">${escapeHtml(label)}</a>`,
  )
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(name)}</title>
<style>${STYLE}</style>
<main>
<h1>${escapeHtml(name)}</h1>
<table>${rows.join('\n')}</table>
${section(
  'Arguments',
  args.map((arg) => `<code>${escapeHtml(arg)}</code>`),
)}
${section('Warnings', warnings.map(escapeHtml))}
${section('Files', anchors)}
<h2>${output.isCut ? 'The end of the output' : 'Output'}</h2>
<pre tabindex="0">${escapeHtml(output.text) || 'The job has printed nothing.'}</pre>
${section('Packages', packages.map(escapeHtml))}
</main>
</html>
`
}

function section(title: string, items: readonly string[]): string {
  if (items.length === 0) return ''
  return `<h2>${title}</h2>\n<ul>${items.map((item) => `<li>${item}</li>`).join('\n')}</ul>`
}
