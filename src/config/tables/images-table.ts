import { z } from 'zod'
import { absolutePath, KEY_FACTS, optionalPath } from '../key-facts.ts'

/** `[images]`: container images on the servers of the nodes. */
export const imagesTable = z
  .strictObject({
    directory: optionalPath({
      description:
        'The directory for the unpacked images of this server. It must be on a local disk, and each server needs its own.',
      otherwise: 'images in data.directory',
      example: '/srv/atelier-images',
    }),
    auth_file: optionalPath({
      description:
        'The file with the passwords of registries, as "skopeo login --authfile" writes it. Only root needs to read it.',
      otherwise: "skopeo's default for root",
      example: '/etc/atelier/registries.json',
      reloadable: true,
    }),
    binds: z.array(absolutePath).default([]).register(KEY_FACTS, {
      description:
        'More paths of this server that sessions and jobs see in images, beside the homes, the team folders, /tmp and /var/tmp.',
      right: 'a list of absolute paths, such as ["/data"]',
    }),
  })
  .prefault({})
