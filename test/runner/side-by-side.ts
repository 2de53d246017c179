/** Tests that share one Kubernetes. Some of them kill its API server or fill its node. */
const SHARES_KUBERNETES =
  /^test\/long\/((chart|kubernetes(-helper|-images|-load|-site)?)\/|kubernetes-jobs\/(?!jobs\.))/

/**
 * The first two overload the machine on purpose. The third is so slow that it needs a whole processor to end in time. The others
 * promise that no request fails, which holds only within the shipped timeouts: 15 s for the restart of a node, and 3 s for a
 * balancer's health check or a connection to the database. A neighbour can starve a node for longer.
 */
const RUNS_ALONE =
  /^test\/long\/(course\/|kubernetes-load\/|limits\/guest\.|setup\/|services\/single-node-routing\.|upgrade\/node-by-node\.|cluster\/(balancers|dead-links|node-without-service|rolling-\w+)\.)/

/** All labs use the same uids and /tmp, so each would report the temporary files of another as leftovers. */
const IS_LAB = /^test\/long\/chaos-lab/

/** Returns whether a test needs the machine's network: installations for the registries, and Kubernetes for its pods. */
export function usesMachineNetwork(name: string): boolean {
  return /^test\/long\/(installation|tour)\//.test(name) || SHARES_KUBERNETES.test(name)
}

/**
 * Returns the test process to start next, if any may run beside the running ones. A test with Kubernetes has the machine's
 * network to itself, because a new interface cancels the requests of its browser. Such tests come first, because they form
 * the longest chain.
 */
export function nextToStart(
  waiting: readonly string[],
  running: readonly string[],
): string | undefined {
  const excludes = (a: string, b: string) =>
    RUNS_ALONE.test(a) ||
    (SHARES_KUBERNETES.test(a) && usesMachineNetwork(b)) ||
    (IS_LAB.test(a) && IS_LAB.test(b))
  const free = waiting.filter((a) => !running.some((b) => excludes(a, b) || excludes(b, a)))
  return (
    free.find((name) => SHARES_KUBERNETES.test(name)) ?? free.find(usesMachineNetwork) ?? free[0]
  )
}
