import t from 'tap'
import { signIn } from '../../fixtures/api.ts'
import { dataDirectory, startTestAtelier } from '../../fixtures/atelier.ts'
import { auditEntries } from '../../fixtures/audit.ts'
import { TestCli } from '../../fixtures/cli.ts'
import { newToken } from '../../fixtures/identity/user-access.ts'
import { JobScripts, submit, untilJob } from '../../fixtures/jobs/jobs.ts'
import { LAST_RELEASE } from '../../fixtures/releases/releases.ts'
import { placePlainIde, ideState } from '../../fixtures/sessions/plain-ide.ts'
import { checkStored, storeData } from '../../fixtures/releases/stored-data.ts'

const { version, program } = LAST_RELEASE

t.test(`one server of release ${version} with its built-in database`, async (t) => {
  const place = await dataDirectory(t)
  const scripts = await JobScripts.in(place)
  const settings = [`ides.directory="${await placePlainIde(place)}"`, 'ides.install=false']
  const old = await startTestAtelier(t, settings, { program })
  const { directory } = old
  const before = await signIn(old.signInLink)
  const stored = await storeData(before)

  const session = await before.start('jupyterlab')
  const ide = await ideState(before, session, 'remember')
  const held = await scripts.held('held.sh', 5)
  const job = await submit(before, { script: held })
  await untilJob(before, job.id, { state: 'Running' })
  t.equal(await old.stop(), 0)

  await t.test('keeps its data, its session and its job in an upgrade', async (t) => {
    const upgraded = await startTestAtelier(t, settings, { directory })
    // The cookie of the release stays valid.
    const user = before.at(upgraded.address)
    await checkStored(t, user, stored)
    await newToken(user, ['read'])
    await auditEntries(user, { action: 'token.created' }, 2)
    const { code, stdout, stderr } = await new TestCli({ directory }).run('audit', 'verify')
    t.equal(code, 0, 'the audit log continues', { stdout, stderr })
    await user.untilState(session.id, 'Active')
    t.strictSame(await ideState(user, session), ide, 'the IDE is the same process')
    await scripts.release(held)
    t.equal((await untilJob(user, job.id, { state: 'Finished' })).exitCode, 5)
    t.equal(await scripts.runs(held), 1)
    await user.request('DELETE', `/api/v1/sessions/${session.id}`)
    await user.untilState(session.id, 'Stopped')
    await user.request('POST', `/api/v1/sessions/${session.id}/restart`)
    await user.untilState(session.id, 'Active')
    t.equal((await ideState(user, session)).remembered, 0, 'the session starts again')
  })
})
