import { MEDIUM_BYTES, SMALL_BYTES } from '../upstream/upstream.ts'
import { agentProcessCase } from './agent-process-case.ts'
import { balancedCase } from './balanced-case.ts'
import type { BenchCase } from './bench-case.ts'
import { HOPS, REMOTE } from './compared.ts'
import { echoCase } from './echo-case.ts'
import { everydayCase } from './everyday-case.ts'
import { firstResultCase } from './first-result-case.ts'
import { gossipCase } from './gossip-case.ts'
import { httpCase } from './http-case.ts'
import { idleMemoryCase } from './idle-memory-case.ts'
import { jobStartCase } from './job-start-case.ts'
import { jobsHistoryCase } from './jobs-history-case.ts'
import { jobsAtOnceCase } from './jobs-at-once-case.ts'
import { lectureHallCase, loadCase } from './load-case.ts'
import { longQueueCase } from './long-queue-case.ts'
import { documentCase, wakeCase } from './publication-cases.ts'
import { restartCase } from './restart-case.ts'
import { routableCase } from './routable-case.ts'
import { routingCase } from './routing-case.ts'
import { sessionStartCase } from './session-start-case.ts'
import { slurmStartCase } from './slurm-start-case.ts'
import { socketMemoryCase } from './socket-memory-case.ts'
import { sshCase } from './ssh-case.ts'
import { sweepCase } from './sweep-case.ts'
import { agentDownloadCase, downloadCase, uploadCase } from './transfer-case.ts'

/** All benchmarks, in the order in which they run. */
export const CASES: readonly BenchCase[] = [
  everydayCase(process.env),
  firstResultCase(process.env),
  httpCase({
    name: 'small-http',
    what: '200 bytes',
    file: 'small',
    bodyBytes: SMALL_BYTES,
    connections: 50,
  }),
  httpCase({
    name: 'medium-http',
    what: '100 KiB',
    file: 'medium',
    bodyBytes: MEDIUM_BYTES,
    connections: 20,
  }),
  downloadCase,
  uploadCase,
  echoCase({ name: 'small-echo', what: '200 bytes', payloadBytes: 200, connections: 50 }),
  echoCase({ name: 'large-echo', what: '256 KiB', payloadBytes: 256 * 1024, connections: 4 }),
  httpCase({
    name: 'hops-http',
    what: '200 bytes by one node and by two',
    file: 'small',
    bodyBytes: SMALL_BYTES,
    connections: 50,
    compared: { ...HOPS, contenders: [...HOPS.contenders, 'floor', 'two-floors'] },
  }),
  echoCase({
    name: 'hops-echo',
    what: '256 KiB by one node and by two',
    payloadBytes: 256 * 1024,
    connections: 4,
    compared: HOPS,
  }),
  balancedCase('http'),
  balancedCase('echo'),
  httpCase({
    name: 'agent-http',
    what: '200 bytes of a session here and of one behind an agent',
    file: 'small',
    bodyBytes: SMALL_BYTES,
    connections: 50,
    compared: REMOTE,
  }),
  agentDownloadCase,
  agentProcessCase,
  sshCase,
  sessionStartCase,
  slurmStartCase,
  jobStartCase,
  jobsAtOnceCase,
  jobsHistoryCase,
  longQueueCase,
  sweepCase,
  documentCase,
  wakeCase,
  idleMemoryCase,
  routableCase,
  routingCase,
  socketMemoryCase,
  gossipCase,
  restartCase,
  lectureHallCase,
  loadCase,
]
