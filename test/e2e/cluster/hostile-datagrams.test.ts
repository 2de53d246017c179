import t from 'tap'
import { hostileDatagrams } from './stories/hostile-datagrams.ts'

t.test('hostile datagrams neither crash nor stop a node', (t) => hostileDatagrams(t, 5000))
