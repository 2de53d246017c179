import t from 'tap'
import { NEEDS_NETWORK } from '../../fixtures/shared-cluster.ts'
import { partition } from './stories/partition.ts'

t.test('a cluster recovers from a network partition', NEEDS_NETWORK, (t) => partition(t, 0))
