// The project's own rules for oxlint. .oxlintrc.json turns them on.
import { roomOrder } from './rooms.js'

export default {
  meta: { name: 'atelier' },
  rules: { 'room-order': roomOrder },
}
