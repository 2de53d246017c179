import t from 'tap'
import { lostNode } from './stories/lost-node.ts'

t.test('sessions of a lost node return with the node or restart elsewhere', (t) => lostNode(t, 1))
