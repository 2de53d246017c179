import { chmodSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import t from 'tap'
import { linuxName } from '../../../src/system/accounts/linux-name.ts'
import type { ApiUser } from '../../fixtures/api.ts'
import { dataDirectory } from '../../fixtures/atelier.ts'
import { builtPackage } from '../../fixtures/hosts/built-package.ts'
import { installation, INSTALLATION_PAGES, SITE } from '../../fixtures/hosts/installation.ts'
import { CLIENT } from '../../fixtures/identity/identity-provider.ts'
import { startKernel } from '../../fixtures/sessions/kernel.ts'
import { siteConnection } from '../../fixtures/site.ts'
import { until } from '../../fixtures/until.ts'
import { pageNamed } from '../../docs/fixtures/pages.ts'
import { makeWheel } from '../../ides/fixtures/wheel.ts'
import { strictRun } from '../limits/server.ts'
import { PACKAGES } from '../setup/packages.ts'
import { openUniversity, signIn } from './university.ts'

const AUTHORITY = '/etc/ssl/certs/atelier.pem'
const FOLDER = '/srv/first'
const MATERIALS = '/srv/atelier/teams/materials'
const STUDENTS = [
  ...Array.from({ length: 26 }, (_, count) => `${20_260_101 + count}`),
  "o'brien",
  'obrien',
  'jörg',
  'a.very.long.name.of.a.student@students.example.com',
]
const CREATE_CRAN = `mkdir -p /srv/cran/src/contrib && cd /srv/cran/src/contrib && mkdir lecture && touch lecture/NAMESPACE
printf 'Package: lecture\\nVersion: 1.0\\n' > lecture/DESCRIPTION && tar -czf lecture_1.0.tar.gz lecture
cp lecture/DESCRIPTION PACKAGES && echo 'options(repos = "file:///srv/cran")' >> /etc/R/Rprofile.site`
const HOMEWORK = `python -c 'import lecture; lecture.main()'
Rscript -e 'library(lecture); cat("R has it\\n")'
cat ${MATERIALS}/week1.txt
touch ${MATERIALS}/week1.txt 2>/dev/null || echo read only
find /srv/atelier/homes -mindepth 1 -maxdepth 1 -type d '(' -readable -o -executable ')' -printf '%f\\n'`

const storage = await dataDirectory(t)
chmodSync(storage, 0o755)
const wheel = makeWheel(t, 'lecture')
const site = await installation(t, {
  names: [...INSTALLATION_PAGES['course.md'], 'spare'],
  site: { server: 'node-1', certificate: AUTHORITY },
  packages: { '/srv/wheels': wheel },
  transcript: 'course.txt',
  atHand: PACKAGES,
  // One working folder for all servers stands for the reader who copies the site file.
  shared: {
    '/srv/atelier': storage,
    [FOLDER]: dirname(await builtPackage(await dataDirectory(t))),
  },
})
const [first, second, spare] = [site.server('node-1'), site.server('node-2'), site.server('spare')]
const realm = await openUniversity(t, [first, second, spare])
await realm.addUser('ada', ['lecturers'])
for (const [at, name] of STUDENTS.entries())
  await realm.addUser(name, ['stat201', 'sudo'], { email: `student${at}@example.com` })

let entrance = first

async function follow(...steps: readonly number[]): Promise<void> {
  const sections = pageNamed('course.md').match(/(?<=^## ).*/gm) ?? []
  const values = {
    CERTIFICATE: 'self-signed',
    NETWORK: `${first.address}/24`,
    ISSUER: realm.issuer,
    CLIENT_ID: CLIENT.id,
    PYTHON_PACKAGES: `--no-index /srv/wheels/${basename(wheel)}`,
    R_PACKAGES: 'lecture',
  }
  for (const step of steps)
    await site.follow('course.md', {
      section: `${sections[step - 1]}`,
      folder: FOLDER,
      aliases: { 'node-1': entrance.name },
      values,
    })
}

/** Signs in as a person does who tries again after a lost connection, but not after a refusal. */
async function arrive(name: string): Promise<ApiUser> {
  const ca = readFileSync(entrance.root + AUTHORITY, 'utf8')
  return until(() =>
    signIn(name, siteConnection({ ca, address: entrance.address })).catch((error: Error) => {
      if (error.message.startsWith('403')) throw error
      t.comment(`${name} tries again: ${error.message.slice(0, 60)}`)
      return undefined
    }),
  )
}

const homes = () =>
  readdirSync(join(storage, 'homes'))
    .filter((name) => name !== '.atelier-homes')
    .toSorted()
const accountsOn = ({ root }: typeof first) =>
  (readFileSync(`${root}/etc/passwd`, 'utf8').match(/^.*:\/srv\/atelier\/.*/gm) ?? []).toSorted()

for (const host of [first, second]) await host.run(`echo ${first.address} ${SITE} >> /etc/hosts`)
await first.run('cat > /root/client-secret', { input: CLIENT.secret })
await follow(1, 2)
let lecturer = await arrive('ada')
await follow(3)
await first.run(CREATE_CRAN)
await follow(4, 5)
await first.run(`runuser -u ada -- tee ${MATERIALS}/week1.txt`, { input: 'week one\n' })
await first.run(`runuser -u ada -- tee ${MATERIALS}/homework.sh`, { input: HOMEWORK })
let students: readonly ApiUser[] = []

await t.test('thirty students sign in at once while a node is killed', async (t) => {
  const arriving = Promise.all(STUDENTS.map(arrive))
  await Promise.race([arriving, until(() => accountsOn(second).length > 3)])
  const units = 'atelier.service atelier-launcher.service'
  await second.run(
    `systemctl kill --kill-whom=main -s KILL ${units}; systemctl stop atelier.socket ${units}`,
  )
  students = await arriving
  t.ok(accountsOn(second).length < 31, 'the killed node has missed some')
  await second.run(`systemctl start atelier.socket ${units}`)
  await until(() => [first, second].every((each) => accountsOn(each).length === 31))
  t.strictSame(accountsOn(second), accountsOn(first))
  t.equal(new Set(accountsOn(first).map((line) => line.split(':')[2])).size, 31)
  t.strictSame(homes(), ['ada', ...STUDENTS.map(linuxName)].toSorted())
  t.match((await first.run('id -Gn obrien')).stdout, /^user-\d+ stat201\n$/)
})

await t.test(
  "each runs a job with the packages and materials, and sees no other's home",
  async (t) => {
    const nodes = await Promise.all(
      students.map(async (student, at) => {
        const wanted = { script: `${MATERIALS}/homework.sh` }
        const { id } = await until(async () => {
          const { status, body } = await student.request<{ id: string }>(
            'POST',
            '/api/v1/jobs',
            wanted,
          )
          if (status >= 300 && status < 500) throw new Error(JSON.stringify(body))
          return status < 300 && body
        })
        const { node } = await until(async () => {
          await new Promise((resolve) => setTimeout(resolve, 2000))
          const { body } = await student.request<{ endedAt?: string; node: string }>(
            'GET',
            `/api/v1/jobs/${id}`,
          )
          return Boolean(body.endedAt) && body
        })
        const { body } = await student.request('GET', `/api/v1/jobs/${id}/output`)
        t.equal(body, `hello\nR has it\nweek one\nread only\n${linuxName(`${STUDENTS[at]}`)}\n`)
        return node
      }),
    )
    t.equal(new Set(nodes).size, 2)
  },
)

await t.test('a notebook has the packages, and the lecturer sees the students', async (t) => {
  const student = await arrive('jörg')
  const kernel = await startKernel(student, (await student.start('jupyterlab')).url)
  const code = `import lecture; lecture.main(); print(open('teams/materials/week1.txt').read(), end='')`
  t.equal(await kernel.run(code), 'hello\nweek one\n')
  const { body } = await lecturer.request<{ items: { name: string }[] }>('GET', '/api/v1/users')
  t.equal(body.items.length, 30)
  t.has(
    body.items.find(({ name }) => name === 'obrien'),
    {
      realName: 'First Last',
      email: 'student27@example.com',
    },
  )
  const names = await lecturer.request<{ items: object[] }>('GET', '/api/v1/real-names')
  t.equal(names.body.items.length, 30)
  t.strictSame((await student.request('GET', '/api/v1/real-names')).body, { items: [] })
})

await t.test('Postgres starts again after a full disk has shut it down', async (t) => {
  const onFirst = strictRun(first)
  // Only the lack of room for its write-ahead log ends Postgres. It recovers from other failed writes without a restart.
  const wal = await onFirst('echo /var/lib/postgresql/*/main/pg_wal')
  await onFirst(`systemctl stop 'postgresql@*' && cp -a ${wal} /var/tmp/wal && mount -t tmpfs -o size=96m full ${wal} &&
    cp -a /var/tmp/wal/. ${wal} && systemctl restart postgresql && ! cat /dev/zero > ${wal}/filler &&
    ! runuser -u postgres -- psql -c "select pg_logical_emit_message(true, 'fill', repeat('x', 100000000))"`)
  await until(async () => Number(await onFirst("systemctl show -P NRestarts 'postgresql@*'")) > 1)
  await onFirst(`rm ${wal}/filler`)
  await until(async () => (await lecturer.request('GET', '/api/v1/users')).status === 200)
  t.pass('without a step of an administrator')
})

await t.test(
  'a server that is rebuilt from a backup has the class and its materials',
  async (t) => {
    const groups = "getent group stat201 lecturers | tr ':,' '\\n\\n' | sort"
    const before = { accounts: accountsOn(first), groups: await strictRun(first)(groups) }
    await strictRun(first)(`atelier backup ${FOLDER}/course.backup.gz`)
    await first.kill()
    entrance = spare
    const onSpare = strictRun(spare)
    const moveName = `sed -i /${SITE}/d /etc/hosts && echo ${spare.address} ${SITE} >> /etc/hosts`
    await onSpare(`${moveName} && cd ${FOLDER} && apt-get install -y ./*.deb &&
    atelier setup --restore course.backup.gz && atelier setup --site-file site.atelier`)
    await strictRun(second)(`${moveName} && atelier setup --join ${FOLDER}/site.atelier`)
    await until(async () => (await onSpare(groups)) === before.groups)
    t.strictSame(accountsOn(spare), before.accounts)
    t.equal(await onSpare(`runuser -u obrien -- cat ${MATERIALS}/week1.txt`), 'week one')
    lecturer = await arrive('ada')
    const kernel = await startKernel(lecturer, (await lecturer.start('jupyterlab')).url)
    t.equal(
      await kernel.run(`print(open('teams/materials/week1.txt').read(), end='')`),
      'week one\n',
    )
  },
)

await t.test('at the end of the term the accounts go, and the homes stay', async (t) => {
  await realm.leave('20260101', 'stat201')
  await t.rejects(arrive('20260101'), /Only members/, 'a student has left earlier')
  await follow(7)
  await t.rejects(arrive('obrien'), /locked/)
  await until(async () => {
    const { body } = await lecturer.request<{ items: { counts: { sessions: number } }[] }>(
      'GET',
      '/api/v1/users',
    )
    return body.items.every(({ counts }) => counts.sessions === 0)
  })
  for (const name of STUDENTS) await realm.leave(name, 'stat201')
  await follow(8)
  await until(() => [spare, second].every((each) => accountsOn(each).length === 1))
  t.equal(homes().length, 31)
  await t.rejects(arrive('obrien'), /Only members/)
})
