import DOMPurify from 'dompurify'
import { createElement, Fragment, Suspense, type ReactNode } from 'react'
import { pageLater } from '../../../shell/load-later.tsx'
import { Code } from '../text/code.tsx'
import { linkAddress, type Origin, pictureAddress } from './link-targets.ts'
import { type Markup, splitAtFormulas } from './markdown-html.ts'
import styles from './notebook.module.css'
import { Picture } from './picture.tsx'

const FormulaView = pageLater(async () => (await import('./formula-view.tsx')).FormulaView)

const TAGS =
  'a abbr b blockquote br caption code dd del details div dl dt em figcaption figure h1 h2 h3 h4 h5 h6 hr i img ins kbd li mark ol p pre s samp small span strong sub summary sup table tbody td tfoot th thead tr u ul'
/** Without `style` and `id`, a file can neither cover the page nor change it. `class` only names the language of code. */
const ATTRIBUTES = 'alt class colspan href rowspan src start width'
const TABLE_PARTS = new Set(['table', 'thead', 'tbody', 'tfoot', 'tr'])
/** What users would miss of the removed elements. */
const MISSED: Readonly<Record<string, string>> = {
  audio: 'a sound',
  canvas: 'a drawing',
  embed: 'an embedded page',
  iframe: 'an embedded page',
  input: 'a form field',
  math: 'a formula in MathML',
  object: 'an embedded page',
  script: 'a script',
  svg: 'a drawing',
  video: 'a video',
}

/** HTML as content that runs nothing and requests nothing from other hosts. */
export interface Inert {
  readonly content: ReactNode
  readonly isEmpty: boolean
  /** Names what was removed, such as "a script". */
  readonly omitted: readonly string[]
}

/** Cleans HTML, and builds new elements from it. No attribute of the file reaches the page unchecked. */
export function inertHtml(markup: Markup, origin: Origin): Inert {
  const clean =
    DOMPurify.sanitize(markup.html, {
      ALLOWED_TAGS: TAGS.split(' '),
      ALLOWED_ATTR: ATTRIBUTES.split(' '),
      ALLOWED_URI_REGEXP: /^(?:https?:|mailto:|attachment:|[^:]*$)/i,
      FORCE_BODY: true,
      RETURN_DOM_FRAGMENT: true,
    }) ?? new DocumentFragment()
  const removed = DOMPurify.removed.flatMap((each) =>
    'element' in each ? (MISSED[each.element.nodeName.toLowerCase()] ?? []) : [],
  )
  return {
    content: childrenOf(clean, { markup, origin }),
    isEmpty: clean.textContent.trim() === '' && clean.querySelector('img, hr') === null,
    omitted: [...new Set(removed)],
  }
}

interface Context {
  readonly markup: Markup
  readonly origin: Origin
}

function childrenOf(parent: Node, context: Context): ReactNode {
  const hasText = !TABLE_PARTS.has(parent.nodeName.toLowerCase())
  return [...parent.childNodes].map((node, n) => (
    <Fragment key={n}>
      {node instanceof Element
        ? elementOf(node, context)
        : hasText && withFormulas(node.textContent ?? '', context)}
    </Fragment>
  ))
}

function withFormulas(text: string, { markup }: Context): ReactNode {
  return splitAtFormulas(text, markup).map((part, n) =>
    typeof part === 'string' ? (
      part
    ) : (
      <Suspense key={n} fallback={part.source}>
        <FormulaView formula={part} />
      </Suspense>
    ),
  )
}

function elementOf(element: Element, context: Context): ReactNode {
  const tag = element.localName
  const attribute = (name: string) => element.getAttribute(name) ?? ''
  const number = (name: string) => Number(attribute(name)) || undefined
  const asWritten = (text: string) =>
    splitAtFormulas(text, context.markup)
      .map((part) => (typeof part === 'string' ? part : part.source))
      .join('')
  if (tag === 'br' || tag === 'hr') return createElement(tag)
  if (tag === 'img') {
    const source = attribute('src')
    const url = pictureAddress(source, context.origin)
    return (
      <Picture url={url} alt={asWritten(attribute('alt'))} name={source} width={number('width')} />
    )
  }
  if (tag === 'code') {
    const language = /\blanguage-\{?(\w+)/.exec(attribute('class'))?.[1] ?? ''
    return <Code text={asWritten(element.textContent)} language={language} />
  }
  const children = childrenOf(element, context)
  switch (tag) {
    case 'a': {
      const href = linkAddress(attribute('href'), context.origin)
      if (href === null) return children
      return (
        <a href={href} target="_blank" rel="noopener noreferrer">
          {children}
        </a>
      )
    }
    case 'table':
      return (
        <div className={styles['wide']} tabIndex={0}>
          <table>{children}</table>
        </div>
      )
    case 'td':
    case 'th': {
      const spans = { colSpan: number('colspan'), rowSpan: number('rowspan') }
      // Screen readers would announce an empty heading with each value.
      return createElement(element.textContent.trim() === '' ? 'td' : tag, spans, children)
    }
    case 'ol':
      return <ol start={number('start')}>{children}</ol>
    case 'pre':
      return <pre tabIndex={0}>{children}</pre>
    // The first heading of the page is the name of the file.
    case 'h1':
      return <h2 className={styles['title']}>{children}</h2>
    default:
      return createElement(tag, null, children)
  }
}
