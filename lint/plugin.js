// The project's own rules for oxlint. .oxlintrc.json turns them on.
import { loosePatterns } from './loose-patterns.js'
import { roomOrder } from './rooms.js'

export default {
  meta: { name: 'atelier' },
  rules: { 'no-loose-patterns': loosePatterns, 'room-order': roomOrder },
}
