import type { Variables } from './job-variables.ts'

/**
 * With the value `yes`, a job that cannot have what its file or project names runs with a warning instead of failing. As a
 * variable, it reaches every step of the start, also the login.
 */
export const FALLBACK_VARIABLE = 'ATELIER_ALLOW_FALLBACK'

/** The end of each refusal that the variable overrides. The scripts of jobs have it too. */
export const FALLBACK_ADVICE = '(To run the job anyway, add --allow-fallback.)'

export function allowsFallback(environment: Variables): boolean {
  return environment[FALLBACK_VARIABLE] === 'yes'
}
