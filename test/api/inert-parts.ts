import type { ControlParts } from '../../src/api/control-parts.ts'

/** Stands for nearly every dependency, as the routes use only the method of sign-in before a request. */
const anything: unknown = new Proxy(() => undefined, { get: () => anything })
const limits = { requests: () => 1, signIns: () => 1 }
const live = { config: { auth: { method: 'link' } } }
const group = new Proxy(
  { limits, live },
  { get: (known, name) => Reflect.get(known, name) ?? anything },
)

/** Dependencies with which the control plane can list its routes, but not answer requests. */
export const INERT_PARTS = new Proxy({}, { get: () => group }) as ControlParts
