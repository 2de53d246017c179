import { mkdirSync } from 'node:fs'
import { userInfo } from 'node:os'
import type { Fault, Wire } from './fixtures/broken-plugin.ts'
import {
  respondInstead,
  changeRequests,
  changeResponses,
  submitted,
  changeJobs,
  unheard,
  unsaid,
  without,
} from './fixtures/changes.ts'
import {
  afterControl,
  forgetsEnds,
  keepsOutput,
  losesSome,
  refusesFields,
  reports,
  stepsBack,
  suspendsNothing,
  sendsOutputOnce,
} from './fixtures/forgetful-faults.ts'

/** A plugin with one fault, the check that must detect the fault, and the message of that check. */
export interface BrokenPlugin {
  readonly does: string
  readonly check: string
  readonly why: RegExp
  /** The result of the check, if it is not a failure. */
  readonly result?: 'not supported'
  /** Checks that must run first. */
  readonly after?: readonly string[]
  readonly fault: () => Fault
}

const USER = userInfo().username
const done = { messageType: 4, operationComplete: true, statusMessage: '' }
const operation = (from: number, to: number) =>
  changeRequests(5, (request) => (request['operation'] === from ? { operation: to } : {}))
const outputType = (from: number, to: number) =>
  changeRequests(6, (request) => (request['outputType'] === from ? { outputType: to } : {}))
const silentFrom = (isIt: (chunk: Buffer) => boolean) => (): Fault => {
  let isSilent = false
  return { bytes: (chunk) => !(isSilent ||= isIt(chunk)) }
}
const forgets = (): Fault => ({
  flag(flag) {
    if (!flag.startsWith('--scratch-path=')) return flag
    const other = `${flag}-${crypto.randomUUID()}`
    mkdirSync(other.slice('--scratch-path='.length))
    return other
  },
})
const sequence = (seqId: number) => (answer: Wire) => ({
  sequences: (answer.sequences as object[]).map((each) => ({ ...each, seqId })),
})

/** Broken plugins, at least one for each check. */
export const BROKEN: readonly BrokenPlugin[] = [
  {
    does: 'uses protocol version 4',
    check: 'bootstrap',
    why: /uses version 4/,
    fault: changeResponses(1, () => ({ version: { major: 4, minor: 0, patch: 0 } })),
  },
  {
    does: 'sends no responses',
    check: 'bootstrap',
    why: /waiting for a response/,
    fault: unsaid(() => true),
  },
  {
    does: 'accepts any protocol version',
    check: 'bootstrap-version',
    why: /Expected error 10\b/,
    fault: changeRequests(1, () => ({ version: { major: 3, minor: 0, patch: 0 } })),
  },
  {
    does: 'does not respond to heartbeats',
    check: 'heartbeat',
    why: /waiting for a response to a heartbeat/,
    fault: unsaid(({ messageType }) => messageType === 0),
  },
  {
    does: 'omits the resource limits',
    check: 'cluster-info',
    why: /resourceLimits/,
    fault: changeResponses(8, () => ({ resourceLimits: undefined })),
  },
  {
    does: 'reports a default queue that does not exist',
    check: 'cluster-info',
    why: /not in the list of queues/,
    fault: changeResponses(8, () => ({ queues: ['a'], defaultQueue: 'b' })),
  },
  {
    does: 'loses tags',
    check: 'submit',
    why: /does not contain all tags/,
    fault: changeJobs((job) => ({ ...job, tags: [] })),
  },
  {
    does: 'returns two jobs for one submission',
    check: 'submit',
    why: /must contain exactly one job/,
    fault: changeResponses(2, ({ jobs }) => ({ jobs: [...(jobs as []), ...(jobs as [])] })),
  },
  {
    does: 'gives all jobs the same ID',
    check: 'submit-ids',
    why: /Two jobs have the id/,
    fault: changeJobs((job) => ({ ...job, id: 'one' })),
  },
  {
    does: 'accepts a job without a user',
    check: 'submit-no-user',
    why: /Expected error 2\b/,
    fault: submitted(() => ({ user: USER })),
  },
  {
    does: 'changes the user of a job',
    check: 'submit-own-user',
    why: /The user of the job is/,
    fault: changeJobs((job) => ({ ...job, user: 'somebody' })),
  },
  {
    does: 'omits the resource profile',
    check: 'submit-profile',
    why: /The profile is/,
    fault: changeJobs(without('resourceProfile')),
  },
  {
    does: 'ignores the command of a job',
    check: 'submit-command',
    why: /The output of the command is ""/,
    fault: submitted(() => ({ exe: '/bin/true', command: '' })),
  },
  {
    does: 'drops empty arguments',
    check: 'submit-arguments',
    why: /The job received/,
    fault: submitted(({ args }) => ({ args: (args as string[]).filter((arg) => arg !== '') })),
  },
  {
    does: 'drops the environment',
    check: 'submit-arguments',
    why: /The job received/,
    fault: submitted(() => ({ environment: [] })),
  },
  {
    does: 'runs jobs in the root directory',
    check: 'submit-directory',
    why: /The directory and user of the job are "\/\\n/,
    fault: submitted(() => ({ workingDirectory: '/' })),
  },
  {
    does: 'ignores the standard input of a job',
    check: 'submit-stdin',
    why: /The job read ""/,
    fault: submitted(() => ({ stdin: '' })),
  },
  {
    does: 'reports success for a missing program',
    check: 'submit-no-program',
    why: /Finished with exit code 0/,
    fault: changeJobs((job) => ('exitCode' in job ? { ...job, exitCode: 0 } : job)),
  },
  {
    does: 'omits exit code 0',
    check: 'exit-code',
    why: /is Finished with exit code missing/,
    fault: changeJobs((job) => (job['exitCode'] === 0 ? without('exitCode')(job) : job)),
  },
  {
    does: 'reports jobs with a nonzero exit code as Failed',
    check: 'exit-code',
    why: /is Failed/,
    fault: changeJobs((job) => (job['exitCode'] ? { ...job, status: 'Failed' } : job)),
  },
  {
    does: 'changes the status of ended jobs to Killed',
    check: 'final',
    why: /After stop, a Finished job is Killed/,
    fault: afterControl,
  },
  {
    does: 'mixes standard error into standard output',
    check: 'output-stdout',
    why: /but the plugin returned/,
    fault: outputType(0, 2),
  },
  {
    does: 'returns standard output instead of standard error',
    check: 'output-stderr',
    why: /but the plugin returned/,
    fault: outputType(1, 0),
  },
  {
    does: 'returns only one of the two output streams',
    check: 'output-both',
    why: /The combined output is/,
    fault: outputType(2, 0),
  },
  {
    does: 'omits the output type',
    check: 'output-both',
    why: /has no type/,
    fault: changeResponses(5, () => ({ outputType: '' })),
  },
  {
    does: 'never ends an output stream',
    check: 'output-empty',
    why: /waiting for the end/,
    fault: unsaid(({ messageType, complete }) => messageType === 5 && complete === true),
  },
  {
    does: 'returns output only to the first request',
    check: 'output-late',
    why: /The second time, the plugin returned ""/,
    fault: sendsOutputOnce,
  },
  {
    does: 'returns output only after the job has ended',
    check: 'output-live',
    why: /waiting for the output of a running job/,
    fault: keepsOutput,
  },
  {
    does: 'does not number output messages',
    check: 'output-sequence',
    why: /must increase by one each time/,
    fault: changeResponses(5, () => ({ seqId: 0 })),
  },
  {
    does: 'damages multi-byte characters',
    check: 'output-large',
    why: /damaged multi-byte characters/,
    fault: changeResponses(5, ({ output }) => ({ output: String(output).replaceAll('ä', '?') })),
  },
  {
    does: 'loses output',
    check: 'output-large',
    why: /wrote \d+ characters, but the plugin returned \d+/,
    fault: changeResponses(5, ({ output }) => ({ output: String(output).slice(1) })),
  },
  {
    does: 'ignores requests to close an output stream',
    check: 'output-cancel',
    why: /more responses arrived/,
    fault: unheard(({ messageType, cancel }) => messageType === 6 && cancel === true),
  },
  {
    does: 'returns output for an unknown job',
    check: 'output-unknown',
    why: /Expected error 3\b/,
    fault: changeResponses(-1, () => ({ messageType: 5, seqId: 0, output: '', complete: true })),
  },
  {
    does: 'reports a running job as Pending',
    check: 'status-present',
    why: /The job is Running, but the plugin returned Pending/,
    fault: changeResponses(3, () => ({ status: 'Pending' })),
  },
  {
    does: 'does not report the status Running',
    check: 'status-changes',
    why: /The status Running is missing/,
    fault: unsaid(({ messageType, status }) => messageType === 3 && status === 'Running'),
  },
  {
    does: 'reports Pending after Running',
    check: 'status-changes',
    why: /The plugin returned these statuses: .*Finished/,
    fault: stepsBack,
  },
  {
    does: 'does not report the status Finished',
    check: 'status-all',
    why: /waiting for the status of each job/,
    fault: unsaid(({ messageType, status }) => messageType === 3 && status === 'Finished'),
  },
  {
    does: 'does not number status messages',
    check: 'status-sequence',
    why: /must increase by one each time/,
    fault: changeResponses(3, sequence(0)),
  },
  {
    does: 'reports the status without sequences',
    check: 'status-sequence',
    why: /Timed out after/,
    fault: changeResponses(3, () => ({ sequences: undefined })),
  },
  {
    does: 'ignores requests to close a status stream',
    check: 'status-cancel',
    why: /after it was closed/,
    fault: unheard(({ messageType, cancel }) => messageType === 4 && cancel === true),
  },
  {
    does: 'sends no error for the status of an unknown job',
    check: 'status-unknown',
    why: /waiting for a response/,
    fault: unsaid(({ messageType }) => messageType === -1),
  },
  {
    does: 'never ends a usage stream',
    check: 'usage',
    why: /waiting for the end of the usage stream/,
    fault: respondInstead(7, ({ requestId }) => ({
      messageType: 6,
      cpuPercent: 1,
      complete: false,
      sequences: [{ requestId, seqId: 0 }],
    })),
  },
  {
    does: 'returns usage for an ended job',
    check: 'usage-not-running',
    why: /Expected error 6\b/,
    fault: respondInstead(7, () => ({ messageType: 6, complete: true })),
  },
  {
    does: 'kills instead of stopping',
    check: 'stop',
    why: /After stop, the job is Killed with exit code 137/,
    fault: operation(2, 3),
  },
  {
    does: 'gives jobs no time to shut down',
    check: 'stop-gently',
    why: /has the exit code 137/,
    fault: operation(2, 3),
  },
  {
    does: 'stops instead of killing',
    check: 'kill',
    why: /waiting for the end of a job/,
    fault: operation(3, 2),
  },
  {
    does: 'confirms a cancel request but does not cancel the job',
    check: 'cancel',
    why: /waiting for the end of a job/,
    fault: changeResponses(-1, ({ errorCode }) => (errorCode === 8 ? done : {})),
  },
  {
    does: 'confirms a suspend request but does not suspend the job',
    check: 'suspend-resume',
    why: /suspended job still writes/,
    fault: suspendsNothing,
  },
  {
    does: 'uses one code for all errors',
    check: 'control-state',
    why: /Expected error 8\b/,
    fault: changeResponses(-1, () => ({ errorCode: 0 })),
  },
  {
    does: 'uses the wrong error code for an unknown job',
    check: 'control-unknown',
    why: /Expected error 3\b/,
    fault: changeResponses(-1, () => ({ errorCode: 2 })),
  },
  {
    does: 'accepts a control request for all jobs',
    check: 'control-all',
    why: /Expected error 2\b/,
    fault: changeResponses(-1, () => done),
  },
  {
    does: 'accepts unknown operations',
    check: 'control-operation',
    why: /Expected error 2 or 1 in response/,
    fault: operation(99, 3),
  },
  {
    does: 'loses the names of jobs',
    check: 'get',
    why: /name of the job has changed/,
    fault: changeJobs((job) => ({ ...job, name: '' })),
  },
  {
    does: 'returns an empty list for an unknown job',
    check: 'get-unknown',
    why: /Expected error 3\b/,
    fault: changeResponses(-1, () => ({ messageType: 2, jobs: [] })),
  },
  {
    does: 'shows jobs to other users',
    check: 'get-other-user',
    why: /Expected error 3\b/,
    fault: changeRequests(3, () => ({ username: '*' })),
  },
  {
    does: 'filters by the first tag only',
    check: 'list-tags',
    why: /with both of two tags/,
    fault: changeRequests(3, ({ tags }) => ({ tags: (tags as [] | undefined)?.slice(0, 1) })),
  },
  {
    does: 'filters by the first status only',
    check: 'list-statuses',
    why: /that are Running or Finished/,
    fault: changeRequests(3, ({ statuses }) => ({
      statuses: (statuses as [] | undefined)?.slice(0, 1),
    })),
  },
  {
    does: 'ignores the start time of a list request',
    check: 'list-times',
    why: /submitted after an hour from now/,
    fault: changeRequests(3, () => ({ startTime: undefined })),
  },
  {
    does: 'ignores the end time of a list request',
    check: 'list-times',
    why: /before an hour ago/,
    fault: changeRequests(3, () => ({ endTime: undefined })),
  },
  {
    does: 'returns all fields instead of the requested ones',
    check: 'list-fields',
    why: /Requested name and user, but got/,
    fault: changeRequests(3, () => ({ fields: undefined })),
  },
  {
    does: 'returns invalid IP addresses',
    check: 'network',
    why: /ipAddresses/,
    fault: changeResponses(7, () => ({ ipAddresses: ['here'] })),
  },
  {
    does: 'drops the environment of a session',
    check: 'session',
    result: 'not supported',
    why: /agent ended at once: .*ATELIER_AGENT_KEY/,
    fault: submitted(() => ({ environment: [] })),
  },
  {
    does: 'drops the tags of a session',
    check: 'session',
    result: 'not supported',
    why: /does not list jobs with their tags/,
    fault: submitted(() => ({ tags: [] })),
  },
  {
    does: 'does not know where a session runs',
    check: 'session',
    result: 'not supported',
    why: /no addresses here/,
    fault: respondInstead(8, () => ({
      messageType: -1,
      errorCode: 1,
      errorMessage: 'no addresses here',
    })),
  },
  {
    does: 'returns a host for an unknown job',
    check: 'network-unknown',
    why: /Expected error 3\b/,
    fault: changeResponses(-1, () => ({ messageType: 7, host: 'here', ipAddresses: [] })),
  },
  {
    does: 'uses the wrong response type for a list of nodes',
    check: 'load-balancer-nodes',
    why: /messageType/,
    fault: respondInstead(201, () => ({ messageType: 202 })),
  },
  {
    does: 'cannot reload its configuration',
    check: 'config-reload',
    why: /refused the configuration that it had started with: 1/,
    fault: respondInstead(202, () => ({ messageType: 202, errorType: 1, errorMessage: 'made up' })),
  },
  { does: 'reports too few latency buckets', check: 'metrics', why: /buckets/, fault: reports },
  {
    does: 'keeps running after its input has ended',
    check: 'input-end',
    why: /waiting for the exit of the plugin/,
    fault: () => ({ deaf: 'input-end' }),
  },
  {
    does: 'ignores SIGTERM',
    check: 'terminate',
    why: /waiting for the exit of the plugin/,
    fault: () => ({ deaf: 'SIGTERM' }),
  },
  ...['restart', 'restart-terminated', 'restart-killed', 'restart-exit-code', 'restart-output'].map(
    (check) => ({ does: 'loses its jobs on a restart', check, why: /error 3/, fault: forgets }),
  ),
  {
    does: 'loses the final status of jobs',
    check: 'restart',
    why: /A job that was/,
    fault: forgetsEnds,
  },
  {
    does: 'does not respond to unknown messages',
    check: 'unknown-message',
    why: /waiting for a response/,
    fault: unheard(({ messageType }) => messageType > 203),
  },
  {
    does: 'refuses requests with unknown fields',
    check: 'unknown-fields',
    why: /got error 2/,
    fault: refusesFields,
  },
  {
    does: 'cannot read a message that arrives in pieces',
    check: 'split-frames',
    why: /waiting for .* in single bytes/,
    fault: () => ({ bytes: (chunk) => chunk.length > 1 }),
  },
  {
    does: 'hangs on malformed JSON',
    check: 'malformed-json',
    why: /waiting for an exit or a response/,
    fault: silentFrom((chunk) => chunk.toString().endsWith('"requestId": ')),
  },
  {
    does: 'hangs on a message that is not a request',
    check: 'no-request',
    why: /waiting for an exit or a response/,
    fault: silentFrom((chunk) => chunk.includes('hello')),
  },
  {
    does: 'waits for the rest of an oversized message',
    check: 'oversized-frame',
    why: /waiting for an exit or a response/,
    fault: silentFrom((chunk) => chunk.length === 8),
  },
  {
    does: 'loses large messages',
    check: 'large-message',
    why: /waiting for a response/,
    fault: unheard((request) => JSON.stringify(request).length > 1_000_000),
  },
  {
    does: 'loses some of many requests',
    check: 'many-requests',
    why: /waiting for a response to each/,
    fault: losesSome,
  },
  {
    does: 'responds twice',
    check: 'answers',
    after: ['get'],
    why: /got 2 responses instead of one/,
    fault: () => ({
      response: (answer) =>
        answer.messageType === 2
          ? [answer, { ...answer, responseId: 100_000 + Number(answer['responseId']) }]
          : [answer],
    }),
  },
  {
    does: 'gives all responses the same ID',
    check: 'answers',
    after: ['get'],
    why: /Two responses have/,
    fault: () => ({ response: (answer) => [{ ...answer, responseId: 0 }] }),
  },
  {
    does: 'responds to a request that does not exist',
    check: 'answers',
    after: ['get'],
    why: /which does not exist/,
    fault: () => ({ response: (answer) => [answer, { messageType: 0, requestId: 77_777 }] }),
  },
]
