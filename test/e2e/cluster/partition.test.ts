import t from 'tap'
import { partition } from './stories/partition.ts'

t.test('a cluster recovers from a network partition', (t) => partition(t, 0))
