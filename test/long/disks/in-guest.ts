// Runs in the guest that quotas.test.ts starts. It runs the script without a node, which would take minutes here.
import { spawnSync } from 'node:child_process'
import t from 'tap'
import { diskScript, parseDiskUse } from '../../../src/files/disks/disk-use.ts'
import { diskWarning } from '../../../src/files/disks/disk-warnings.ts'
import { enforcesQuotas, setDiskQuotas } from '../../../src/system/linux/disk-quota.ts'
import { blocksOf, pageNamed } from '../../docs/fixtures/pages.ts'
import { until } from '../../fixtures/until.ts'

const KIB = 1024
const [LOCAL, REMOTE] = ['/mnt/export/homes', '/mnt/homes with space']
const [ANN, BOB] = [4001, 4002]

function run(script: string, uid = 0, home = '/'): string {
  const env = { PATH: process.env['PATH'], HOME: home }
  const { stdout, stderr, status } = spawnSync('sh', ['-c', script], { uid, gid: uid, env })
  if (uid === 0 && status !== 0) throw new Error(stderr.toString())
  return stdout.toString() + stderr.toString()
}

/** `without` is a command that fails for the script. */
function useOf(uid: number, home: string, without = 'none') {
  const printed = run(`${without}() { false; }\n${diskScript()}`, uid, home)
  const use = parseDiskUse(printed)
  if (use === undefined) throw new Error(printed)
  return use
}

/** Returns the figures that the command prints for Ann on the local disk. */
function quotaSays() {
  const [, kib = '', soft, , , files = '', softFiles] =
    run(`quota -wp -f ${LOCAL}`, ANN)
      .replaceAll('*', '')
      .trim()
      .split('\n')
      .at(-1)
      ?.trim()
      .split(/\s+/) ?? []
  return {
    bytes: { used: Number(kib) * KIB, limit: Number(soft) * KIB },
    files: { used: Number(files), limit: Number(softFiles) },
  }
}

run(`set -e
  modprobe -d /run/modules -a loop quota_v2
  truncate -s 200M /mnt/image; mkfs.ext4 -q -I 256 -O quota,project -E quotatype=usrquota:prjquota /mnt/image
  mkdir ${LOCAL} '${REMOTE}'; mount -o loop,usrquota,prjquota /mnt/image ${LOCAL}; cd ${LOCAL}
  install -d -m 700 -o ${ANN} ann; install -d -m 700 -o ${BOB} bob
  setquota -u ${ANN} 4096 5120 50 60 ${LOCAL}
  chattr +P -p 8 bob; setquota -P 8 0 3072 0 0 ${LOCAL}
  exportfs -o rw,fsid=1,root_squash,no_subtree_check 127.0.0.1:${LOCAL}
  mount -t nfs4 127.0.0.1:/homes '${REMOTE}'`)
const write = (uid: number, file: string, kib: number) =>
  run(`dd if=/dev/zero of=${LOCAL}/${file} bs=1k count=${kib} conv=fsync`, uid)

await t.test('the warning comes before the kernel refuses to write', async (t) => {
  write(ANN, 'ann/first', 1000)
  t.equal(diskWarning(useOf(ANN, `${LOCAL}/ann`)), null)
  t.notMatch(write(ANN, 'ann/second', 2800), 'quota exceeded')
  const use = useOf(ANN, `${LOCAL}/ann`)
  t.strictSame({ bytes: use.bytes, files: use.files }, quotaSays())
  // The command quota runs below timeout.
  for (const without of ['perl', 'timeout'])
    t.strictSame(useOf(ANN, `${LOCAL}/ann`, without), use, `without ${without}`)
  t.match(diskWarning(use)?.text, 'You use 92 % of your disk quota.')
  t.ok(use.fileSystem.free > 100 * KIB * KIB, 'although the disk has room')
})

await t.test('on NFS without its quota service, only the free space is known', async (t) => {
  t.match(useOf(ANN, `${REMOTE}/ann`), {
    bytes: null,
    fileSystem: { name: `${REMOTE} (127.0.0.1:/homes)` },
  })
})

await t.test('NFS gives the same figures, also above the quota', async (t) => {
  // The guest needs no IPv6.
  run('sed -i /inet6/d /etc/netconfig; install -d -o _rpc /run/rpcbind; rpcbind')
  run('rpc.rquotad -F >/dev/null 2>&1 &')
  await until(async () => run('rpcinfo -p').includes('rquotad'))
  t.match(write(ANN, 'ann/third', 4000), 'quota exceeded')
  for (const homes of [LOCAL, REMOTE]) {
    const use = useOf(ANN, `${homes}/ann`)
    t.strictSame({ bytes: use.bytes, files: use.files }, quotaSays(), homes)
    t.equal(diskWarning(use)?.step, 100)
  }
})

await t.test('a project quota counts as the quota of its home', async (t) => {
  write(BOB, 'bob/first', 2900)
  for (const homes of [LOCAL, REMOTE]) {
    const use = useOf(BOB, `${homes}/bob`)
    t.equal(use.bytes?.limit, 3072 * KIB, homes)
    // NFS rounds to its large blocks.
    t.match(diskWarning(use)?.text, /^You use 9[1-4] % of your disk quota/)
  }
})

await t.test(
  'Atelier sets the quota that setquota sets, and keeps the limit of files',
  async (t) => {
    const [mine, twin] = [4003, 4004]
    const limitsOf = (uid: number) => run(`quota -wpv -f ${LOCAL} | tail -n 1`, uid)
    run(`setquota -u ${mine} 100 200 50 60 ${LOCAL}; setquota -u ${twin} 0 2048 50 60 ${LOCAL}`)
    const quota = { uid: mine, home: `${LOCAL}/new`, mib: 2 }
    const problems = await setDiskQuotas([
      quota,
      { ...quota, home: REMOTE },
      { ...quota, home: '/mnt/local' },
    ])
    t.equal(problems[0], null, 'the home need not exist yet')
    for (const problem of problems.slice(1)) t.match(problem, 'enforces no quotas')
    t.match(limitsOf(mine), ' 2048 ')
    t.equal(limitsOf(mine), limitsOf(twin))
    run(`install -d -o ${mine} ${quota.home}`)
    t.match(write(mine, 'new/file', 3000), 'quota exceeded')
    await setDiskQuotas([{ ...quota, mib: 0 }])
    t.notMatch(write(mine, 'new/file', 3000), 'quota exceeded', '0 lifts it')
  },
)

await t.test('the manual turns quotas on for a mounted disk', async (t) => {
  const disk = '/mnt/plain'
  run(`set -e; truncate -s 50M /mnt/plain.img; mkfs.ext4 -q /mnt/plain.img; mkdir ${disk}
    echo /mnt/plain.img ${disk} ext4 loop 0 0 > /etc/fstab; mount ${disk}; install -d -o ${ANN} ${disk}/ann`)
  t.notOk(enforcesQuotas(disk))
  run("sed -i 's/loop/loop,usrquota/' /etc/fstab")
  const block = blocksOf(pageNamed('homes.md')).find(({ text }) => text.includes('quotacheck'))
  run(`set -e; DISK=${disk}\n${block?.text.replaceAll(/^(apt-get|DISK=|atelier).*/gm, '')}`)
  t.ok(enforcesQuotas(disk))
  await setDiskQuotas([{ uid: ANN, home: `${disk}/ann`, mib: 1 }])
  t.match(run(`dd if=/dev/zero of=${disk}/ann/file bs=1M count=2`, ANN), 'quota exceeded')
})
