// The front adds this script to the pages that RStudio shows in sandboxed frames. It is the other half of frames.ts.
import type { FrameCommand, FrameReport } from './messages.ts'

/** What browsers and reveal.js add to a window. */
declare const window: Window & {
  find(...args: readonly unknown[]): boolean
  readonly Reveal?: Record<string, (...args: readonly unknown[]) => void>
}

const COMMANDS: Record<FrameCommand['atelier'], (...args: readonly unknown[]) => unknown> = {
  find: (...args) => window.find(...args),
  print: () => print(),
  scroll: (top) => scrollTo(scrollX, Number(top)),
  style: (text) => (document.body.style.cssText += String(text)),
  slides: (method, ...args) => window.Reveal?.[String(method)]?.(...args),
}

function report(): void {
  const message: FrameReport = {
    atelier: 'report',
    url: location.href,
    title: document.title,
    height: document.documentElement.offsetHeight,
    scrollTop: scrollY,
  }
  parent.postMessage(message, '*')
}

if (parent !== window) {
  for (const type of ['load', 'scroll', 'hashchange']) addEventListener(type, report)
  addEventListener('message', ({ source, data }: MessageEvent<FrameCommand | null>) => {
    if (source === parent && data?.atelier !== undefined) COMMANDS[data.atelier](...data.args)
  })
}
