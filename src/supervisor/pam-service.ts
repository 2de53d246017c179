import type { StartContext } from './start-context.ts'
import { installService } from '../system/pam/install-service.ts'

/** Creates the PAM service if users sign in with PAM and it is missing, and prints that. */
export function ensurePamService({ live, root, print }: StartContext): void {
  const { auth, launcher } = live.config
  if (auth.method !== 'pam' || !root) return
  const { file, made } = installService(launcher.pam_service)
  if (made) print(`Created the PAM service ${launcher.pam_service} in ${file}.`)
}
