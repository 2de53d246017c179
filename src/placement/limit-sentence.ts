import { formatCount } from '../system/formats/format-count.ts'

/**
 * Explains why a user with this many sessions cannot start another. `stopping` is the number of
 * sessions that are already stopping.
 */
export function limitSentence(used: number, most: number, stopping = 0): string {
  if (most === 0) return 'Your administrator does not allow you any sessions.'
  const have = `You have ${used} of ${formatCount(most, 'session')}`
  const enough = used - stopping < most
  return enough ? `${have}; wait until one has stopped.` : `${have}; stop one first.`
}
