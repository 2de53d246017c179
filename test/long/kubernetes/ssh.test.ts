import t from 'tap'
import { signedInLaptop } from '../../fixtures/clients/laptop.ts'
import { startPodCluster } from '../../fixtures/kubernetes/pod-cluster.ts'
import { tcpRelay } from '../../fixtures/network/tcp-relay.ts'
import { testSshWork } from '../../fixtures/sessions/ssh-work.ts'

t.test('SSH into a pod', async (t) => {
  const { one, two, user } = await startPodCluster(t)
  await user.start('ssh', 'Active', { name: 'pod', node: one.name, cluster: 'pods' })
  const portOf = ({ address }: { address: string }) => ({ port: Number(new URL(address).port) })
  const balancer = await tcpRelay(t, { to: portOf(one) })
  const laptop = await signedInLaptop(t, user, `http://127.0.0.1:${balancer.port}`)
  t.match(await laptop.output('ssh pod.atelier uname -n'), /^atelier-/)
  await testSshWork(t, laptop, 'pod', async () => {
    await one.kill()
    balancer.leadTo(portOf(two))
  })
})
