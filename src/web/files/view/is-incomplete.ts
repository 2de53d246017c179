import { HARMLESS_SCRIPT, OUTSIDE_SCRIPT } from '../../../system/formats/outside-scripts.ts'

/** A picture, frame or script that is not inside the page. */
const LINKED = /<(?:img|iframe|script)\s[^<>]{0,500}?\bsrc=["'](?!data:)[\w./][^"'\s+]{0,500}["']/gi
const LOADED = new RegExp(OUTSIDE_SCRIPT, 'gm')
const HARMLESS = new RegExp(`${HARMLESS_SCRIPT}|require`, 'i')

/** Returns whether an HTML page needs other files or hosts, which the viewer does not load. */
export function isIncomplete(html: string): boolean {
  return [LINKED, LOADED].some((pattern) =>
    html.match(pattern)?.some((reference) => !HARMLESS.test(reference)),
  )
}
