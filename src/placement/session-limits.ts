/** Resource limits of a session; null means unlimited. */
export interface SessionLimits {
  /** Number of processors; can be a fraction. */
  readonly cpus: number | null
  readonly memoryBytes: number | null
  /** Processes and threads. */
  readonly processes: number | null
  /** Open files per process. */
  readonly openFiles: number | null
  /** Priority as in nice(1), 0 to 19. */
  readonly nice: number | null
}
