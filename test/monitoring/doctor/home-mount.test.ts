import t from 'tap'
import { mountRisk, findRemoteMount } from '../../../src/monitoring/doctor/users/home-mount.ts'

const MOUNTS = String.raw`/dev/sda1 / ext4 rw 0 0
systemd-1 /home autofs rw 0 0
files:/homes /home nfs4 rw,hard,local_lock=none 0 0
/dev/sdb1 /home/local ext4 rw 0 0
files:/old /srv/old\040homes nfs rw,soft 0 0
files:/other /srv/other nfs rw,hard,nolock,local_lock=all 0 0
`

t.test('finds the visible mount of a path, if it is remote', async (t) => {
  const paths = ['/home', '/home/ann', '/home/local/bob', '/homes/ann', '/srv/old homes/ann']
  t.strictSame(
    paths.map((path) => findRemoteMount(path, MOUNTS)?.source),
    ['files:/homes', 'files:/homes', undefined, undefined, 'files:/old'],
  )
})

t.test('warns of soft mounts, and in a cluster of local locks', async (t) => {
  const riskOf = (path: string, isCluster: boolean) => {
    const mount = findRemoteMount(path, MOUNTS)
    return mount && mountRisk(mount, { isCluster })?.[0]
  }
  t.equal(riskOf('/home', true), undefined)
  t.match(riskOf('/srv/old homes', false), /option soft, programs lose data/)
  t.match(riskOf('/srv/other', true), /option nolock, sessions on two servers/)
  t.equal(riskOf('/srv/other', false), undefined)
})
