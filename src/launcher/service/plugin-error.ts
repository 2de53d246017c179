import { AtelierError, type ErrorCode } from '../../errors.ts'

/** The error codes of the Launcher Plugin API (launcher-go-sdk, api/types.go). */
export const PLUGIN_ERROR = {
  unknown: 0,
  notSupported: 1,
  invalidRequest: 2,
  jobNotFound: 3,
  pluginRestarted: 4,
  timeout: 5,
  jobNotRunning: 6,
  outputNotFound: 7,
  invalidJobState: 8,
  controlFailure: 9,
  unsupportedVersion: 10,
  /** Atelier's extension: the job's GPUs are not free now, and the same submission may succeed later. */
  gpusInUse: 100,
  /** Atelier's extension: the user's home is slow, and the same submission may succeed later. */
  slowHome: 101,
} as const

export class PluginError extends Error {
  override readonly name = 'PluginError'
  readonly errorCode: number

  constructor(errorCode: number, message: string, options?: ErrorOptions) {
    super(message, options)
    this.errorCode = errorCode
  }
}

/** Returns the error for a request that cannot be met. Users may see its message. */
export function invalidRequest(message: string): PluginError {
  return new PluginError(PLUGIN_ERROR.invalidRequest, message)
}

const NO_SPACE = /ENOSPC|no space left/i

/**
 * Converts a plugin's error to an AtelierError. Users may see messages of code 2; messages of code 0 are for the log
 * only.
 */
export function fromPluginError(error: PluginError): AtelierError {
  if (NO_SPACE.test(error.message)) return asError(error, 'DISK_FULL')
  switch (error.errorCode) {
    case PLUGIN_ERROR.notSupported:
    case PLUGIN_ERROR.invalidRequest:
      return asError(error, 'BAD_REQUEST', error.message || 'The Launcher does not support this.')
    case PLUGIN_ERROR.jobNotFound:
      return asError(error, 'NOT_FOUND', 'This job does not exist.')
    case PLUGIN_ERROR.outputNotFound:
      return asError(error, 'NOT_FOUND', 'The output of this job is not available.')
    case PLUGIN_ERROR.jobNotRunning:
    case PLUGIN_ERROR.invalidJobState:
      return asError(error, 'JOB_STATE', error.message || 'The job is not running.')
    case PLUGIN_ERROR.gpusInUse:
      return asError(error, 'GPUS_IN_USE', error.message || undefined)
    case PLUGIN_ERROR.slowHome:
      return asError(error, 'LAUNCHER_UNAVAILABLE', error.message || undefined)
    case PLUGIN_ERROR.pluginRestarted:
    case PLUGIN_ERROR.timeout:
    case PLUGIN_ERROR.unsupportedVersion:
      return asError(error, 'LAUNCHER_UNAVAILABLE')
    default:
      return asError(error, 'INTERNAL')
  }
}

function asError(cause: PluginError, code: ErrorCode, message?: string): AtelierError {
  return new AtelierError(code, message, { cause })
}
