import type { PageKeyDeps } from '../../src/api/pages.ts'

const anything: unknown = new Proxy(() => undefined, { get: () => anything })

/** Dependencies with which the pages treat every visitor as signed out. */
export const INERT_PARTS = anything as PageKeyDeps
