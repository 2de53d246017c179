import { generateKeyPairSync } from 'node:crypto'
import { chmodSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import type { SessionResponse } from '../fixtures/api.ts'
import { dataDirectory } from '../fixtures/atelier.ts'
import { withBuiltInDatabase } from '../fixtures/postgres/built-in-database.ts'
import { TestCli } from '../fixtures/cli.ts'
import {
  sendAnything,
  PYTHON_WITH_KERNEL,
  startDocumentedAtelier,
} from '../fixtures/documented-atelier.ts'
import { send, type RawResponse } from '../fixtures/clients/raw-request.ts'
import { until } from '../fixtures/until.ts'

const A_NODE_THAT_ENDED = `
  insert into atelier.nodes (name, installation, boot_id, url, version, lease_until, left_at)
  values ('node-gone', 'x', 'y', 'http://127.0.0.1:1', '1.0.0', now(), now())`

const A_USER_WHO_LEFT = `
  insert into atelier.users (user_name, issuer, subject) values ('leaver', 'https://sso.example.com', '1');
  insert into atelier.api_tokens (id, user_name, name, scopes, token_hash) values ('left', 'leaver', 'x', '{read}', 'x')`

t.test('the API matches its OpenAPI document', async (t) => {
  const documented = await startDocumentedAtelier(t)
  const { atelier, answered, contract, operations: all } = documented
  const { address, signInLink } = atelier

  await t.test('the document is valid OpenAPI 3.1', (t) => {
    t.equal(answered.status, 200)
    t.strictSame(contract.formProblems(), [])
    t.ok(all.length >= 12)
    t.end()
  })

  const call = async (
    operationId: string,
    { id = '', name = '', query = '', body, headers = {}, enough }: Call = {},
  ): Promise<RawResponse> => {
    const located = all.find(({ operation }) => operation.operationId === operationId)
    if (located === undefined) throw new Error(`${operationId} is not in the document`)
    const request = {
      method: located.method.toUpperCase(),
      path: `/api/v1${located.path
        .replace('{id}', id)
        .replace(/\{(name|user|team)\}/, name)
        .replace('{member}', id)
        .replace('{index}', '1')
        .replace('{port}', '8050')}${query}`,
      headers: { ...signedIn, 'content-type': 'application/json', ...headers },
      body: typeof body === 'object' ? JSON.stringify(body) : body,
    }
    const answer = await send(address, request, enough)
    t.strictSame(contract.problems(located, answer), [], `${operationId}: ${answer.status}`)
    return answer
  }
  const start = async (headers = {}): Promise<SessionResponse> => {
    const { text } = await call('startSession', { body: { ide: 'jupyterlab' }, headers })
    return JSON.parse(text) as SessionResponse
  }
  const signInBy = async (link: string): Promise<{ cookie: string }> => {
    const { headers } = await call('signIn', { body: { token: new URL(link).hash.slice(1) } })
    return { cookie: String(headers['set-cookie']).split(';')[0] ?? '' }
  }
  let signedIn: Record<string, string> = {}
  const publicationOperations = async (ofJob: { id: string }, script: string): Promise<void> => {
    const [path, report] = [`${script}.html`, `${script}.Rmd`]
    for (const file of [path, report]) writeFileSync(file, 'text')
    const request = { script: report, environment: { ATELIER_ALLOW_FALLBACK: 'yes' } }
    const schedule = JSON.parse(
      (await call('createSchedule', { body: { cron: '@yearly', request } })).text,
    )
    await call('publishSchedule', { id: schedule.id, body: { name: 'report' } })
    await call('removeSchedule', { id: schedule.id })
    await call('publishJob', { ...ofJob, body: {} })
    await call('previewPublication', { body: { path } })
    const { id } = JSON.parse((await call('publishPath', { body: { path } })).text).publication
    await call('listPublications')
    await call('changePublication', { id, body: { readers: ['*'] } })
    await call('choosePublicationVersion', { id, body: { number: 1 } })
    await call('offerPublication', { id, body: { user: null } })
    await call('closePublication', { id, body: {} })
    await call('copyPublication', { id, body: { folder: '/tmp' } }).then(({ text }) =>
      rmSync(JSON.parse(text).folder, { recursive: true }),
    )
    for (const operation of [
      'openPublication',
      'getPublication',
      'listPublicationVersions',
      'removePublication',
    ])
      await call(operation, { id })
  }
  const jobOperations = async (t: Test): Promise<void> => {
    const script = join(await dataDirectory(t), 'job.sh')
    writeFileSync(script, 'echo it runs; exec sleep 1000', { mode: 0o755 })
    const submit = async (operation: string, more: Call): Promise<{ id: string }> => {
      const { id } = JSON.parse((await call(operation, more)).text) as { id: string }
      return { id }
    }
    const ofJob = await submit('submitJob', { body: { script } })
    const untilState = (of: { id: string }, state: string) =>
      until(async () => (await call('getJob', of)).text.includes(`"state":"${state}"`))
    await call('listJobs', { query: '?state=Pending,Running&limit=1' })
    await untilState(ofJob, 'Running')
    await call('followJob', { ...ofJob, enough: (text) => text.includes('it runs') })
    const again = await submit('runJobAgain', ofJob)
    await untilState(again, 'Running')
    for (const of of [ofJob, again]) {
      await call('stopJob', { ...of, body: { force: true } })
      await untilState(of, 'Killed')
    }
    await call('readJobOutput', ofJob)
    await call('readJobOutputFrames', ofJob)
    await call('readJobLines', { ...ofJob, query: '?from=0&count=10' })
    await call('searchJobOutput', { ...ofJob, query: '?text=runs' })
    await call('readJobUsage', ofJob)
    await call('listJobPrograms', ofJob)
    await call('getJobText', ofJob)
    await call('listJobTasks', ofJob)
    await call('getJobRecord', ofJob)
    await publicationOperations(ofJob, script)
    const ofSweep = await submit('submitSweep', {
      body: { request: { script }, names: ['seed'], rows: [['1'], ['2']] },
    })
    const stopSweep = async () => {
      await call('stopSweep', { ...ofSweep, body: { force: true } })
      await until(async () => (await call('getSweep', ofSweep)).text.includes('"endedAt":"'))
    }
    await stopSweep()
    await call('runSweepAgain', { ...ofSweep, query: '?failed=true' })
    await stopSweep()
    await call('listSweepJobs', ofSweep)
    await call('listSweepVersions', ofSweep)
    t.equal((await call('getJob', { id: 'none' })).status, 404)
    await call('getJobChoices')
    await call('previewDirectives', { body: { script: '/nowhere.sh' } })
    await call('previewPrograms', { body: { script: '/nowhere.sh' } })
  }
  const fileOperations = async (t: Test): Promise<void> => {
    const home = (JSON.parse((await call('listFiles')).text) as { path: string }).path
    t.equal((await call('listFiles', { query: '?path=/nowhere' })).status, 404)
    const folder = await dataDirectory(t)
    // The account of the sessions may be another one.
    chmodSync(folder, 0o777)
    await call('closeHome')
    await call('createFolder', { body: { folder, name: 'new' } })
    t.equal((await call('createFolder', { body: { folder, name: 'new' } })).status, 409)
    const upload = { id: 'abcdefgh', query: `?folder=${folder}&name=a.txt` }
    await call('getUpload', upload)
    const part = { ...upload, query: `${upload.query}&size=7&offset=0`, body: { a: 1 } }
    t.match((await call('uploadFile', part)).text, `${folder}/a.txt`)
    t.equal((await call('uploadFile', part)).status, 409)
    await call('cancelUpload', upload)
    const pack = { query: `?folder=${folder}`, body: '{"files":[{"name":"small","size":1}]}\nx' }
    t.match((await call('uploadFiles', pack)).text, `${folder}/small`)
    for (const body of ['x', pack.body.replace('1', '99999999'), pack.body.slice(0, -1)])
      t.equal((await call('uploadFiles', { ...pack, body })).status, 400, body)
    const read = { query: `?path=${folder}/a.txt` }
    t.equal((await call('readFile', read)).text, '{"a":1}')
    t.equal((await call('readFile', { ...read, headers: { range: 'bytes=1-3' } })).text, '"a"')
    t.equal((await call('readFile', { ...read, headers: { range: 'bytes=9-' } })).status, 416)
    await call('downloadFolder', { query: `?path=${folder}` })
    await call('renameFile', { body: { path: `${folder}/a.txt`, name: 'b.txt' } })
    await call('copyFiles', { body: { paths: [`${folder}/b.txt`], folder } })
    await call('moveFiles', { body: { paths: [`${folder}/b.txt`], folder } })
    const long = Array.from({ length: 1000 }, (_, n) => `${folder}/${'ä/'.repeat(1000)}${n}`)
    const moved = await call('moveFiles', { body: { paths: long, folder } })
    t.equal(moved.text.split('FILE_NOT_FOUND').length, 1001, 'each long path has its result')
    const move = async (operation: string, path: string): Promise<string> => {
      const { text } = await call(operation, { body: { paths: [path] } })
      return (JSON.parse(text) as { items: { newPath: string }[] }).items[0]?.newPath ?? ''
    }
    const removed = await move('removeFiles', `${folder}/b.txt`)
    const history = `.local/share/atelier/jupyter/history${folder}/a.txt`
    const id = '1700000000000.txt'
    await call('createFolder', { body: { folder: home, name: history } })
    const version = `?folder=${encodeURIComponent(`${home}/${history}`)}&name=${id}&size=7&offset=0`
    await call('uploadFile', { ...part, query: version })
    await call('listVersionedFiles')
    await call('configureHistory', { body: { isOff: false } })
    await call('listFileVersions', read)
    await call('copyFileVersion', { body: { path: `${folder}/a.txt`, id } })
    await call('clearHistory', read)
    await call('listBin', { query: `?near=${folder}` })
    t.equal(await move('restoreFiles', removed), `${folder}/b.txt`)
    await move('eraseFiles', await move('removeFiles', `${folder}/b.txt`))
  }

  await t.test('every operation responds as documented', async (t) => {
    signedIn = await signInBy(signInLink)
    await call('getDocument')
    await call('getSignInWays')
    for (const id of ['getSite', 'getTerms', 'listApps']) await call(id)
    await call('getMe')
    await call('listIdes')
    await call('listImages')
    await call('listVersions')
    await call('addKernel', { body: { id: PYTHON_WITH_KERNEL } })
    t.equal((await call('addKernel', { body: { id: '/no/python3' } })).status, 409)
    await call('listNodes')
    await withBuiltInDatabase(atelier.directory, (client) => client.query(A_NODE_THAT_ENDED))
    await call('followNodes', { enough: (text) => text.includes('node-gone') })
    for (const operation of [
      'listNodeSessions',
      'drainNode',
      'retireNode',
      'undrainNode',
      'declareNodeDead',
      'removeNode',
    ]) {
      t.equal((await call(operation, { name: 'node-gone' })).status < 300, true, operation)
      t.equal((await call(operation, { name: 'no-such' })).status, 404, operation)
    }
    await call('listProfiles')
    await call('getSessionChoices')
    await call('listGpus')
    await call('getLimits')
    await call('getHome')
    await call('getDashboard')
    await call('listWork', { query: '?limit=1' })
    await call('getDashboardHistory', {
      query: '?from=2026-01-01T00:00:00Z&to=2026-01-01T01:00:00Z&step=60',
    })
    await call('listHistory', { query: '?user=*&state=Failed,Stopped&limit=1' })
    await call('listAudit', { query: '?action=session&limit=2' })
    for (const format of ['jsonl', 'csv']) await call('exportAudit', { query: `?format=${format}` })
    await call('getUse')
    for (const query of ['?by=group', '?format=csv']) await call('getUsage', { query })
    await call('listProjects')
    for (const each of ['getDiskUse', 'listLargest', 'listDisks', 'measureHomes']) await call(each)
    await withBuiltInDatabase(atelier.directory, (client) => client.query(A_USER_WHO_LEFT))
    const leaver = { name: 'leaver' }
    await call('listUsers')
    await call('listRealNames')
    await call('revokeUserToken', { ...leaver, id: 'left' })
    await call('renameUser', { ...leaver, body: { to: 'renamed', keepAccount: true } })
    for (const each of ['getUser', 'lockUser', 'unlockUser', 'rebindUser', 'releaseUser']) {
      await call(each, leaver)
    }
    for (const each of ['exportUser', 'eraseUser']) await call(each, { name: 'leaver:former-1' })
    const notice = await call('createNotice', { body: { text: 'x' } })
    const ofNotice = { id: (JSON.parse(notice.text) as { id: string }).id }
    await call('listNotices', { query: '?all=true' })
    await call('changeNotice', { ...ofNotice, body: { severity: 'warning' } })
    await call('deleteNotice', ofNotice)
    t.equal((await call('deleteNotice', ofNotice)).status, 404)
    const made = await call('createToken', {
      body: { name: 'x', scopes: ['read'], expiresInDays: 1 },
    })
    await call('listTokens')
    await call('listCredentials')
    for (const [whose, query] of [
      ['', ''],
      ['Group', '?group=root'],
    ] as const) {
      await call(`set${whose}Secret`, { name: 'KEY', query, body: { valueBase64: 'eA==' } })
      await call(`list${whose}Secrets`)
      await call(`delete${whose}Secret`, { name: 'KEY', query })
    }
    await call('listTeams')
    await call('disconnect', { name: 'none' })
    await call('getClient')
    const { publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
    const key = publicKey.export({ type: 'spki', format: 'der' }).toString('base64url')
    await call('allowClient', { body: { name: 'x', key } })
    await call('revokeOwnToken')
    await call('revokeToken', { id: (JSON.parse(made.text) as { id: string }).id })
    const script = join(await dataDirectory(t), 'nightly.sh')
    writeFileSync(script, 'echo it runs', { mode: 0o755 })
    const nightly = { cron: '0 3 * * *', enabled: false, request: { script } }
    const scheduled = await call('createSchedule', { body: nightly })
    const schedule = { id: (JSON.parse(scheduled.text) as { id: string }).id }
    t.equal((await call('createSchedule', { body: { ...nightly, cron: 'x' } })).status, 400)
    await call('listSchedules')
    await call('getSchedule', schedule)
    t.equal((await call('getSchedule', { id: 'none' })).status, 404)
    await call('changeSchedule', {
      ...schedule,
      body: { missed: 'once', request: { args: ['a'] } },
    })
    await call('listSchedulesWithoutFile')
    await call('moveSchedulePaths', {
      body: { moves: [{ from: script, to: '/a' }], preview: true },
    })
    const run = await call('runSchedule', schedule)
    await call('listWebhookDeliveries', { id: (JSON.parse(run.text) as { id: string }).id })
    t.equal((await call('removeSchedule', schedule)).status, 204)
    await call('getWebhookSecret')
    await call('replaceWebhookSecret')
    await call('chooseMail', { body: { muted: ['servers'] } })
    await call('getMail')
    const events = call('followEvents', { enough: (text) => text.includes('event: removed') })
    const onNone = { ide: 'jupyterlab', node: 'no-such' }
    t.equal((await call('startSession', { body: onNone })).status, 404)
    const elsewhereOn = { ide: 'jupyterlab', cluster: 'no-such' }
    t.equal((await call('startSession', { body: elsewhereOn })).status, 409)
    const withQueue = { ide: 'jupyterlab', options: { queue: 'gpu' } }
    t.match((await call('startSession', { body: withQueue })).text, /options\.queue: .* has none/)
    const { id, version } = await start()
    await call('getSshHost', { name: id })
    await call('listSessions', { query: '?limit=1&state=Starting,Active&sort=-createdAt' })
    // While the session starts, its version may change between the two requests.
    await until(async () => {
      const { headers: read } = await call('getSession', { id })
      const known = { 'if-none-match': String(read['etag']) }
      return (await call('getSession', { id, headers: known })).status === 304
    })
    const old = { 'if-match': `"${version + 100}"` }
    t.equal((await call('renameSession', { id, body: { name: 'x' }, headers: old })).status, 412)
    t.equal((await call('stopSession', { id, headers: old })).status, 412)
    t.equal((await call('renameSession', { id, body: { name: 'x', version: 999 } })).status, 409)
    t.equal((await call('renameSession', { id, body: { name: 'x' } })).status, 200)
    await until(async () => (await call('listPorts', { id })).status === 200)
    t.equal((await call('unsharePort', { id })).status, 204)
    t.equal((await call('listSharedApps')).status, 200)
    await call('keepSession', { id, body: { until: null } })
    t.equal((await call('getRunningCode', { id })).status, 200)
    await call('followOutput', { id, enough: (text) => text.includes('it runs') })
    await call('getLauncher')
    await call('getLauncherCluster', { name: 'Local' })
    t.equal((await call('getLauncherCluster', { name: 'None' })).status, 404)
    // Finds the job by its tag, because a search for versions may also be running as a job.
    const job = await until(async () => {
      const query = `?status=Running&cluster=Local&tag=session:${id}`
      const { text } = await call('listLauncherJobs', { query })
      return (JSON.parse(text) as { items: { id: string }[] }).items[0]
    })
    const ofJob = { id: job.id }
    await call('getLauncherJob', ofJob)
    t.equal((await call('getLauncherJob', { id: 'none' })).status, 404)
    await call('followLauncherJobOutput', { ...ofJob, enough: (text) => text.includes('it runs') })
    const resume = { body: { operation: 'resume' } }
    t.equal((await call('controlLauncherJob', { ...ofJob, ...resume })).status, 409)
    await call('controlLauncherJob', { ...ofJob, body: { operation: 'suspend' } })
    await call('controlLauncherJob', { ...ofJob, ...resume })
    await jobOperations(t)
    await fileOperations(t)
    t.equal((await call('restartSession', { id })).status, 409)
    t.equal((await call('removeSession', { id })).status, 409)
    await until(async () => {
      await lose(atelier.directory, id)
      return (await call('restartSession', { id })).status === 202
    })
    t.equal((await call('stopSessionRun', { id, query: '?run=1', body: {} })).status, 409)
    t.equal((await call('stopSessionRun', { id, body: { force: true } })).status, 202)
    await until(
      async () => (await call('stopSession', { id, query: '?force=true' })).status === 204,
    )
    await events
    await documented.changeIde('exit 1')
    const failed = await start()
    await until(async () => (await call('getSession', { id: failed.id })).text.includes('"Failed"'))
    const { user: name } = JSON.parse((await call('getMe')).text) as { user: string }
    await call('getSessionLog', { id: failed.id, name })
    t.equal((await call('removeSession', { id: failed.id })).status, 204)
    await documented.changeIde('echo it runs; exec sleep 1000')
    // Signs out a separate sign-in, because the first one is still needed.
    const { stdout } = await new TestCli({ directory: atelier.directory }).run('sign-in')
    await call('signOut', { headers: await signInBy(stdout.trim()) })
    // Each needs a different auth.method. sign-in.test.ts, sign-in-openid.test.ts and shared-apps.test.ts cover them.
    const elsewhere: Readonly<Record<string, Call>> = {
      // It needs accounts.uids; see test/long/setup/second-day.test.ts.
      addUser: { body: { name: 'newcomer' } },
      signInByPassword: { body: { user: 'x', password: 'x' } },
      answerSignInPrompt: { query: '?node=gone', body: { user: 'ann', conversation: 'none' } },
      signInByProxy: {},
      awaitSignIn: { query: '?node=gone', body: { ticket: 'none' } },
      beginOpenIdSignIn: { body: {} },
      signInByOpenId: { body: { query: 'state=x' } },
      signOutOfOpenId: {},
      getSamlMetadata: {},
      beginSamlSignIn: { body: {} },
      signInBySaml: {},
      signOutByOpenId: {},
      sharePort: { id, body: { everyone: true } },
      // Only Slurm runs arrays; see test/long/slurm/like-sbatch.test.ts.
      stopJobTask: { id: 'none' },
      // A move needs a second node; see test/long/maintenance/.
      moveSession: { id: (await start()).id },
      // This site has no pictures and no terms; see configuration/apps.test.ts.
      getSiteLogo: {},
      getAppIcon: { name: 'none' },
      acceptTerms: { body: { version: '1' } },
      // This site has no credentials; see test/long/credentials.
      beginConnection: { name: 'none' },
      finishConnection: { body: { state: 'x', code: 'x' } },
      rotateSigningKey: { body: { afterSeconds: 0 } },
      // Images need root and further tools; see test/long/images.
      addImage: { body: { name: 'none', source: 'oci-archive:/nonexistent' } },
      updateImage: { name: 'none' },
      removeImage: { name: 'none' },
      // Teams and offers need several accounts; see test/e2e/access.
      acceptPublication: { id: 'none' },
      createTeam: { body: { name: 'none' } },
      setTeamMember: { name: 'none', id: 'ann', body: { role: 'reader' } },
      removeTeamMember: { name: 'none', id: 'ann' },
      repairTeam: { name: 'none' },
      deleteTeam: { name: 'none' },
      previewTeamAdoption: { name: 'none', query: '?owner=ann' },
      adoptTeamFolder: { name: 'none', body: { owner: 'ann' } },
    }
    for (const [other, request] of Object.entries(elsewhere)) {
      const status =
        {
          addUser: 400,
          awaitSignIn: 410,
          beginConnection: 403,
          finishConnection: 400,
          rotateSigningKey: 403,
          acceptPublication: 404,
          createTeam: 403,
          setTeamMember: 404,
          removeTeamMember: 404,
          repairTeam: 404,
          updateImage: 404,
          removeImage: 404,
          deleteTeam: 404,
          previewTeamAdoption: 403,
          adoptTeamFolder: 403,
          sharePort: 403,
          stopJobTask: 404,
          getSiteLogo: 404,
          getAppIcon: 404,
        }[other] ?? 409
      t.equal((await call(other, request)).status, status, other)
    }
    const expected = all
      .map(({ operation }) => operation.operationId)
      .filter((id) => !Object.hasOwn(elsewhere, id))
      .toSorted()
    t.strictSame([...contract.succeeded].toSorted(), expected, 'every operation was tested')
  })

  await t.test('error responses match the document too', async (t) => {
    const known = signedIn
    signedIn = {}
    for (const { operation } of all) {
      if (operation.security.length === 0) continue
      t.equal((await call(operation.operationId, { id: 'x', name: 'x', body: {} })).status, 401)
    }
    signedIn = known
    for (const path of ['/api/v1/none', '/api/none', '/api/', '/api/v1/sessions/a/b/c']) {
      const { status, type, text } = await send(address, { method: 'GET', path, headers: known })
      t.match({ status, type, text }, { status: 404, type: /json/, text: /NOT_FOUND/ }, path)
    }
    for (const method of ['PUT', 'OPTIONS', 'PROPFIND']) {
      const path = '/api/v1/sessions'
      const { status, headers, text } = await send(address, { method, path, headers: known })
      t.match({ status, text }, { status: 405, text: /METHOD_NOT_ALLOWED/ }, method)
      t.equal(headers['allow'], 'HEAD, GET, POST')
    }
  })

  await t.test('arbitrary requests cause no server error', async (t) => {
    const { id } = await start()
    await sendAnything(t, documented, { signedIn, id, runs: 5 })
  })
})

/** Marks the session as lost directly in the built-in database. */
async function lose(directory: string, id: string): Promise<void> {
  const lost = "update atelier.sessions set state = 'Lost', version = version + 1 where id = $1"
  await withBuiltInDatabase(directory, (client) => client.query(lost, [id]))
}

interface Call {
  readonly id?: string
  /** The name of a node or user. */
  readonly name?: string
  readonly query?: string
  readonly body?: object | string
  readonly headers?: Readonly<Record<string, string>>
  readonly enough?: (text: string) => boolean
}
