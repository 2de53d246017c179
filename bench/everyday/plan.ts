export interface Plan {
  readonly seed: number
  readonly rounds: number
  /** The names of the only features to measure. */
  readonly features: readonly string[] | undefined
}

/** The administrator, and the accounts of all other users. */
export const ADMINISTRATOR = 'boss'
export const STUDENTS = Array.from({ length: 5000 }, (_, index) => `student-${index}`)
export const ACCOUNTS = [ADMINISTRATOR, ...STUDENTS]
