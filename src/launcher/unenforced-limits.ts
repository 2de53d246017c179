/** The types of limits that need a cgroup, each with its configuration key and what happens without one. */
export const WITHOUT_CGROUP = [
  { type: 'cpuCount', key: 'cpus', effect: 'processors are not limited' },
  { type: 'memory', key: 'memory_mib', effect: 'memory is limited only for each process' },
  { type: 'processes', key: 'processes', effect: 'all processes of the account count' },
] as const

/** Says what happens to these types of limits without a cgroup. Returns undefined if there are none. */
export function unenforcedSentence(types: readonly string[]): string | undefined {
  const effects = WITHOUT_CGROUP.filter(({ type }) => types.includes(type))
  if (effects.length === 0) return undefined
  const list = new Intl.ListFormat('en').format(effects.map(({ effect }) => effect))
  return `Atelier cannot enforce its limits on this server, because it has no cgroup: ${list}.`
}
