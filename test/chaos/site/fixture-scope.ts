import type { Test } from 'tap'

/** Takes the place of a test for the fixtures. It needs no teardown, because everything ends with the run's namespaces. */
export const RUN = { teardown: () => undefined } as unknown as Test
