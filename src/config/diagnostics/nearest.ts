import { distance } from 'fastest-levenshtein'

/**
 * Returns the candidate that the user probably meant. A candidate whose last part after a dot equals that of `word`
 * wins; if `word` has no dot, the first such candidate wins. Otherwise the candidate with the smallest edit distance
 * wins, if that is at most a third of the word's length.
 */
export function nearest(word: string, candidates: readonly string[]): string | undefined {
  const last = lastWord(word)
  const sameWord = candidates.filter((candidate) => lastWord(candidate) === last)
  if (word === last && sameWord.length > 0) return sameWord[0]
  const [best] = (sameWord.length > 0 ? sameWord : candidates)
    .map((candidate) => ({ candidate, edits: distance(word, candidate) }))
    .sort((a, b) => a.edits - b.edits)
  if (best === undefined) return undefined
  return sameWord.length > 0 || best.edits <= Math.ceil(word.length / 3)
    ? best.candidate
    : undefined
}

function lastWord(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1)
}
