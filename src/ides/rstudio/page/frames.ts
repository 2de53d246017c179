// RStudio reaches into the frames of its viewer, previews and chunks, which throws because they have no origin. This script
// gives it a stand-in for the window of such a frame, which exchanges messages with in-frame.ts.
import type { FrameCommand, FrameReport } from './messages.ts'

/** The addresses that a frame may claim, without their pass. RStudio opens them again, so none of them may run code. */
const PREVIEW =
  /^(\/s\/[\w-]+)\/\.view\/[\w.-]+(\/(?:rmd_output|html_preview|chunk_output|session|presentation)\/[\w./-]*)$/

const original = Object.getOwnPropertyDescriptor(HTMLIFrameElement.prototype, 'contentWindow')
const realWindow = (frame: HTMLIFrameElement) => original?.get?.call(frame) as Window | null

/** Has the members of a window that RStudio uses. */
class StandIn {
  readonly document = document.implementation.createHTMLDocument()
  readonly location
  readonly Reveal = Object.fromEntries(
    ['next', 'prev', 'slide'].map((method) => [
      method,
      (...args: unknown[]) => this.#send('slides', method, ...args),
    ]),
  )
  readonly #frame: HTMLIFrameElement
  /** Undefined until the page has loaded. */
  #report: FrameReport | undefined
  #url: string | undefined
  /** True if RStudio has measured the page before it had loaded. */
  #needsHeight = false

  constructor(frame: HTMLIFrameElement) {
    this.#frame = frame
    const href = () => this.#url ?? frame.src
    const replace = (url: string) => {
      this.#report = undefined
      realWindow(frame)?.location.replace(url)
    }
    // With a fragment, the same address would only scroll.
    const reload = () => replace(href().replace(/#.*/, ''))
    this.location = Object.defineProperty({ replace, reload }, 'href', { get: href, set: replace })
    Object.defineProperties(this.document, {
      URL: { get: href },
      defaultView: { value: this },
      readyState: { get: () => (this.#report ? 'complete' : 'loading') },
    })
    const { body, documentElement } = this.document
    for (const element of [body, documentElement]) {
      Object.defineProperties(element, {
        offsetHeight: { get: () => this.#measure() },
        scrollTop: { get: () => this.pageYOffset, set: this.scrollTo.bind(this, 0) },
      })
    }
    new MutationObserver(() => this.#sendStyle()).observe(body, { attributeFilter: ['style'] })
  }

  receive(report: FrameReport): void {
    const isFirst = this.#report === undefined
    this.#report = report
    this.#url = toPreviewUrl(report.url)
    this.document.title = report.title
    if (this.#needsHeight) this.#frame.style.height = `${Number(report.height)}px`
    this.#needsHeight = false
    if (isFirst) this.#sendStyle()
  }

  get pageYOffset(): number {
    return Number(this.#report?.scrollTop ?? 0)
  }

  scrollTo(_left: number, top: number): void {
    this.#send('scroll', top)
  }

  /** The result would come too late, so RStudio always hears of a match. */
  find(...args: unknown[]): boolean {
    this.#send('find', ...args)
    return true
  }

  print(): void {
    this.#send('print')
  }

  focus(): void {
    realWindow(this.#frame)?.focus()
  }

  postMessage(message: unknown): void {
    realWindow(this.#frame)?.postMessage(message, '*')
  }

  setTimeout(act: () => void, ms: number): void {
    setTimeout(() => act.call(this), ms)
  }

  addEventListener(): void {}

  removeEventListener(): void {}

  #measure(): number {
    this.#needsHeight ||= this.#report === undefined
    return Number(this.#report?.height ?? 0)
  }

  /** RStudio gives the output of chunks the colour of its theme. */
  #sendStyle(): void {
    this.#send('style', this.document.body.style.cssText)
  }

  #send(atelier: FrameCommand['atelier'], ...args: unknown[]): void {
    this.postMessage({ atelier, args } satisfies FrameCommand)
  }
}

function toPreviewUrl(claimed: string): string | undefined {
  if (!URL.canParse(claimed)) return undefined
  const { pathname, search, hash } = new URL(claimed)
  const [, prefix, path] = PREVIEW.exec(pathname) ?? []
  return path === undefined ? undefined : location.origin + prefix + path + search + hash
}

const standIns = new WeakMap<HTMLIFrameElement, StandIn>()

/** Returns the stand-in of a frame; undefined if RStudio can reach the frame, or knows that it shows another site. */
function findStandIn(frame: HTMLIFrameElement): StandIn | undefined {
  if (frame.contentDocument !== null || realWindow(frame) === null) return undefined
  if (/^https?:/.test(frame.src) && !frame.src.startsWith(`${location.origin}/`)) return undefined
  const standIn = standIns.get(frame) ?? new StandIn(frame)
  standIns.set(frame, standIn)
  return standIn
}

Object.defineProperty(HTMLIFrameElement.prototype, 'contentWindow', {
  get(this: HTMLIFrameElement) {
    return findStandIn(this) ?? realWindow(this)
  },
})

addEventListener('message', ({ source, data }: MessageEvent<FrameReport | null>) => {
  if (data?.atelier !== 'report') return
  const frame = [...document.querySelectorAll('iframe')].find((each) => realWindow(each) === source)
  if (frame !== undefined) findStandIn(frame)?.receive(data)
})
