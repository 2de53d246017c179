import t from 'tap'
import { JOB_SCENES } from '../../browser/job-page-scenes.ts'
import { checkScenes } from '../../browser/scene-check.ts'

t.test('the job and schedule pages are accessible (WCAG 2.2 AA, checked by axe)', (t) =>
  checkScenes(t, JOB_SCENES),
)
