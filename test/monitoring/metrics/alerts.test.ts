import { readFileSync } from 'node:fs'
import t from 'tap'

t.test('the summary of each alert names what the alert is about', async (t) => {
  const [, ...alerts] = readFileSync(
    new URL('../../../prometheus/alerts.yml', import.meta.url),
    'utf8',
  ).split('- alert: ')
  t.ok(alerts.length > 10)
  for (const alert of alerts) {
    t.match(alert, /^ +summary: .*\$labels\.(node|member|job) /m, alert.slice(0, 30))
  }
})
