import t from 'tap'
import { JOB_SCENES } from '../job-page-scenes.ts'
import { checkScenes } from '../scene-check.ts'
import { SESSION_SCENES } from '../session-scenes.ts'

/** The page with the most colours gets a thorough check. test/long/browser/ checks all pages thoroughly. */
const COLOURFUL = ['home-few']
/** A form, a dialog and a list get a brief check. */
const OTHERS = ['sign-in', 'new-session', 'jobs-filtered']
const ALL = [...SESSION_SCENES, ...JOB_SCENES]

t.test('typical pages are accessible (WCAG 2.2 AA, checked by axe)', async (t) => {
  const named = (names: readonly string[]) => ALL.filter(({ name }) => names.includes(name))
  t.equal(named([...COLOURFUL, ...OTHERS]).length, 1 + OTHERS.length)
  await checkScenes(t, named(COLOURFUL))
  await checkScenes(t, named(OTHERS), 'brief')
})
