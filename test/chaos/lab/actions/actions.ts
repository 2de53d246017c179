import { backUp } from './back-up.ts'
import { changeMember } from './change-member.ts'
import { changeSecret } from './change-secret.ts'
import { copyFolder } from './copy-folder.ts'
import { createSchedule } from './create-schedule.ts'
import { editScheduleLate } from './edit-schedule-late.ts'
import { editScript } from './edit-script.ts'
import { erasePerson } from './erase-person.ts'
import { failJob } from './fail-job.ts'
import { lockPerson } from './lock-person.ts'
import { lookAround } from './look-around.ts'
import { moveInJupyter } from './move-in-jupyter.ts'
import { moveOnPage } from './move-on-page.ts'
import { openBin } from './open-bin.ts'
import { publishReport } from './publish-report.ts'
import { reload } from './reload.ts'
import { removeFolder } from './remove-folder.ts'
import { renamePerson } from './rename-person.ts'
import { runCell } from './run-cell.ts'
import { runPipeline } from './run-pipeline.ts'
import { stopAgain } from './stop-again.ts'
import { stopSession } from './stop-session.ts'
import { submitJob } from './submit-job.ts'
import { typeInR } from './type-in-r.ts'
import { updateImage } from './update-image.ts'
import { useSsh } from './use-ssh.ts'
import { writeInJob } from './write-in-job.ts'
import { giveGroupSecret } from './give-group-secret.ts'

export const OF_PEOPLE = {
  changeSecret,
  copyFolder,
  createSchedule,
  editScheduleLate,
  editScript,
  failJob,
  lookAround,
  moveInJupyter,
  moveOnPage,
  openBin,
  removeFolder,
  runCell,
  runPipeline,
  stopAgain,
  stopSession,
  submitJob,
  typeInR,
  useSsh,
  writeInJob,
}

export const OF_ADMINISTRATOR = {
  backUp,
  changeMember,
  erasePerson,
  giveGroupSecret,
  lockPerson,
  publishReport,
  reload,
  renamePerson,
  updateImage,
}
