import { execFileSync } from 'node:child_process'
import { statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import {
  diskScript,
  type DiskUse,
  fullest,
  isStuckInTeams,
  parseDiskUse,
} from '../../../src/files/disks/disk-use.ts'
import { diskWarning, teamWarnings } from '../../../src/files/disks/disk-warnings.ts'
import { directoryDisk, teamsRow } from '../../../src/files/disks/teams-disk.ts'
import { until } from '../../fixtures/until.ts'

const GIB = 2 ** 30

t.test(
  "the script reads the file system, and the quota that the site's program prints",
  async (t) => {
    const home = t.testdir()
    const program = join(home, "site's quota")
    const read = (text: string) => {
      writeFileSync(program, `#!/bin/sh\n${text}\n`, { mode: 0o755 })
      const env = { HOME: home, PATH: '/usr/bin:/bin' }
      return parseDiskUse(
        execFileSync('sh', ['-c', diskScript(program)], { env, encoding: 'utf8' }),
      )
    }
    const { fileSystem, ...quota } = read(String.raw`printf ' 5\t10 3 0\r\n'`) ?? {}
    t.strictSame(quota, { bytes: { used: 5, limit: 10 }, files: { used: 3, limit: null } })
    const { bsize, bavail } = statfsSync(home)
    t.ok(Math.abs((fileSystem?.free ?? NaN) - bsize * bavail) < GIB)
    t.equal(read('echo 5 10')?.files, null)
    for (const wrong of ['echo 5G 10G', 'echo 5 10G', 'echo 5', 'echo 5 10; exit 1', 'echo -5 10'])
      t.equal(read(wrong)?.bytes, null, wrong)
  },
)

t.test(
  'a home that sees a smaller file system than its mount point has a project quota',
  async (t) => {
    const printed = 'Welcome!ATELIER-SPACE 10 100 40 40\nATELIER-SPACE 10 900 500 400\n'
    t.strictSame(parseDiskUse(printed)?.bytes, { used: 600, limit: 1000 })
    t.strictSame(parseDiskUse(`${printed}ATELIER-QUOTA 1 2\n`)?.bytes, { used: 1, limit: 2 })
    t.equal(parseDiskUse('ATELIER-NAME / (a)\n'), undefined)
  },
)

t.test('users are warned near a quota, and if little space is left', async (t) => {
  const warned = (use: Partial<DiskUse>, used = GIB, free = 99 * GIB) =>
    diskWarning({ fileSystem: { name: '', used, free }, bytes: null, files: null, ...use })
  const steps = [89, 90, 97, 120].map((used) => warned({ bytes: { used, limit: 100 } })?.step)
  t.strictSame(steps, [undefined, 90, 97, 100])
  t.equal(warned({ bytes: { used: GIB, limit: null } }), null)
  t.match(warned({ files: { used: 95, limit: 100 } })?.text, '95 % of your quota for the number of')
  t.equal(warned({}, 9000 * GIB, 100 * GIB), null, 'a large disk')
  t.equal(warned({}, GIB, GIB), null, 'a small disk')
  t.match(warned({}, 100 * GIB, GIB)?.text, 'nearly full')
  t.not(warned({}, 100 * GIB, 0)?.step, warned({}, 100 * GIB, GIB)?.step)
})

t.test('the dashboard lists each file system once, and only users with a quota', async (t) => {
  const reading = (name: string, free: number, used?: number) => ({
    user: `${name}${free}`,
    fileSystem: { name, used: 100 - free, free },
    bytes: used === undefined ? null : { used, limit: null },
    files: null,
  })
  const [newest, other, older] = [reading('a', 50, 1), reading('b', 20), reading('a', 1, 2)]
  t.strictSame(fullest([newest, other, older]), {
    fileSystems: [other, newest],
    users: [older, newest],
  })
})

/** Runs the script with programs and Perl modules of the home before those of the system. */
function runScript(home: string, more: Record<string, string> = {}, teams = ''): string {
  const env = { HOME: home, PATH: `${home}:/usr/bin:/bin`, PERL5LIB: home, ...more }
  return execFileSync('sh', ['-c', diskScript('', teams)], { env, encoding: 'utf8', stdio: 'pipe' })
}

// test/long/disks/quotas.test.ts has real quotas.
for (const source of ['the kernel', 'the command quota']) {
  t.test(`${source} gives the soft limit, or else the hard one`, async (t) => {
    const home = t.testdir({
      'Kernel.pm': `*CORE::GLOBAL::syscall = sub { $_[4] = pack 'Q6', 100, $ENV{SOFT}, 95 * 1024, 200, $ENV{SOFT}, 7; 0 }; 1`,
    })
    const program = (name: string, line: string) =>
      writeFileSync(join(home, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 })
    if (source === 'the command quota') {
      program('perl', 'exit 1')
      program('quota', 'echo title; echo head; echo "nfs:/home 95* $SOFT 100 0 7 $SOFT 200 0"')
    }
    const read = (soft: string) => {
      const use = parseDiskUse(runScript(home, { PERL5OPT: '-MKernel', SOFT: soft }))
      return [use?.bytes?.limit, use?.files?.limit, use && diskWarning(use)?.step]
    }
    t.strictSame(read('0'), [100 * 1024, 200, 90])
    t.strictSame(read('50'), [50 * 1024, 50, 100])
  })
}

t.test('the script reads each team folder, and the home counts if they hang', async (t) => {
  const home = t.testdir({ teams: { lab: {}, survey: {}, file: '' } })
  const printed = runScript(home, {}, join(home, 'teams'))
  t.strictSame(
    parseDiskUse(printed)?.teams?.map(({ name }) => name),
    ['lab', 'survey'],
  )
  const stuck = printed.slice(0, printed.indexOf('ATELIER-TEAM lab'))
  t.strictSame([printed, stuck].map(isStuckInTeams), [false, true])
  t.ok(parseDiskUse(stuck))
})

t.test('each full disk or quota of teams has one warning', async (t) => {
  const folder = (name: string, disk: string, free: number, bytes: DiskUse['bytes'] = null) => ({
    name,
    fileSystem: { name: disk, used: GIB, free },
    bytes,
    files: null,
  })
  const teams = [
    folder('a', 'full', 0),
    folder('b', 'full', 0),
    folder('c', 'large', GIB),
    folder('d', 'large', GIB, { used: 91, limit: 100 }),
  ]
  t.strictSame(
    teamWarnings({ ...folder('', 'home', GIB), teams }).map(({ text }) => text.split('.')[0]),
    [
      'The disk of the team folder a and 1 more is full',
      'In the team folder d, 91 % of the disk quota is used',
    ],
  )
})

t.test('team folders on the disk of the homes share their row of the dashboard', async (t) => {
  const home = t.testdir({ teams: {} })
  const measured = await until(directoryDisk(join(home, 'teams')))
  t.equal(teamsRow('/teams', measured).replaces, parseDiskUse(runScript(home))?.fileSystem.name)
  t.strictSame(
    teamsRow('/teams', { ...measured, bytes: { used: 1, limit: 3 } }),
    { fileSystem: { name: '/teams (team folders)', used: 1, free: 2 } },
    'unless they have a project quota',
  )
})
