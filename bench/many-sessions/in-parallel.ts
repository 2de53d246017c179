import { Semaphore } from '../../src/system/semaphore.ts'

/** Does the work for all items, for at most `atOnce` of them at the same time. */
export async function inParallel<T>(
  atOnce: number,
  items: readonly T[],
  work: (item: T, index: number) => Promise<void>,
): Promise<void> {
  const places = new Semaphore({ atOnce })
  await Promise.all(items.map((item, index) => places.take(() => work(item, index))))
}
