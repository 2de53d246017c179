import t from 'tap'
import { SUITE } from '../../../src/launcher/conformance/suite.ts'
import { makeAccount } from '../../fixtures/identity/accounts.ts'
import { kubernetesNamespace } from '../../fixtures/kubernetes/cluster.ts'
import { conformance, LOCAL, passes } from '../../launcher/conformance/fixtures/conformance.ts'

/** Kubernetes cannot suspend jobs and mixes their outputs, and this cluster has no metrics API. */
const LACKS = ['output-stdout', 'output-stderr', 'usage', 'suspend-resume', 'cancel']
/** Pods take a second or two to start, so the checks mostly wait. */
const AT_ONCE = 4

t.test('the Kubernetes plugin conforms, except for the differences of Kubernetes', async (t) => {
  const { configFile } = await kubernetesNamespace(t)
  const { name } = await makeAccount(t)
  const plugin = [...LOCAL.slice(0, -1), 'kubernetes']
  const reports = await Promise.all(
    Array.from({ length: AT_ONCE }, (_, share) => {
      const names = SUITE.map((check) => check.name).filter((_name, at) => at % AT_ONCE === share)
      const options = ['--config-file', configFile, '--user', name, '--only', ...names]
      return conformance([], plugin, ...options)
    }),
  )
  const [first] = reports
  if (first === undefined) return
  passes(t, { ...first, checks: reports.flatMap(({ checks }) => checks) }, LACKS)
})
