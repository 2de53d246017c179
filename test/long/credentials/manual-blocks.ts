import { readFileSync } from 'node:fs'

/** Returns a function that finds the block of code with a text on a page of the manual. It first makes these replacements. */
export function blocksOf(page: string, replacements: Readonly<Record<string, string>>) {
  const text = Object.entries(replacements).reduce(
    (changed, [example, own]) => changed.replaceAll(example, own),
    readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8'),
  )
  const blocks = [...text.matchAll(/^```\w+\n(.*?)^```$/gms)].map(([, block = '']) => block)
  return (wanted: string): string => {
    const block = blocks.find((each) => each.includes(wanted))
    if (block === undefined) throw new Error(`${page} has no block with ${wanted}`)
    return block
  }
}
