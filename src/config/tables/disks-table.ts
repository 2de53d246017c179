import { z } from 'zod'
import { ABSOLUTE_PATH, absolutePath, KEY_FACTS } from '../key-facts.ts'

/** `[disks]`: how Atelier reads the disk use of users. */
export const disksTable = z
  .strictObject({
    quota_program: absolutePath.optional().register(KEY_FACTS, {
      description:
        'A program that runs as the user in the home directory, and prints one line: the used bytes and their limit, optionally followed by the number of files and their limit. 0 means no limit.',
      otherwise: 'the quotas of the kernel or of NFS',
      example: '/usr/local/bin/home-quota',
      right: ABSOLUTE_PATH,
      reloadable: true,
    }),
  })
  .prefault({})
