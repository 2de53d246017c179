/** What the front of an app gets as its argument. All users can read it. */
export interface FrontSettings {
  readonly sessionId: string
  readonly title: string
  readonly isDesktop: boolean
  /** True in a pod, whose loopback no other account can reach. */
  readonly hasOwnNetwork?: boolean
  /** What the front puts before the path of each request; empty if the app does not keep the path. */
  readonly prefix: string
  readonly secretHeader?: string | undefined
  readonly readyPath?: string | undefined
  /** Set for a published app, with the folder from which it was copied. A trial is its first start. */
  readonly published?: { readonly folder: string; readonly isTrial: boolean }
}

/** The variable with the session's secret. The front moves it into a file. */
export const SECRET_VARIABLE = 'ATELIER_APP_SECRET'

/** Answers with 200 once the app is ready. */
export const READY_PATH = '/.atelier/ready'

/** The status of that answer while a published app waits for its files. The node then sends them with PUT. */
export const WANTS_FILES = 428

/** The body of that answer if other accounts can use the app. */
export const EXPOSED = 'exposed'

/** The paths to which apps redirect a request without their secret. */
export const SIGN_IN_PATH = /log[-_]?in|sign[-_]?in/i

/** The WebSocket with the screen of a desktop. */
export const SCREEN_PATH = '/.atelier/screen'

/** Begins the lines in which the front names a probable mistake in the table of its app. */
export const HINT_MARK = 'atelier: Check the app: '

/** Begins the lines in which the front says why an app is not ready yet. */
export const WAIT_MARK = 'atelier: Still waiting for the app: '
