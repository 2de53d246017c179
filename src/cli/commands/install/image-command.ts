import { Argument, Command } from 'commander'
import { apiCommand } from '../../api-command.ts'
import type { CliContext } from '../../context.ts'
import { describe, type Teaching } from '../../describe.ts'
import {
  addImage,
  type ImageOptions,
  listImages,
  removeImage,
  updateImage,
} from '../../image-actions.ts'
import { withConfig } from '../../options/config-options.ts'
import { withUser } from '../../options/user-option.ts'

const SOURCE = 'docker://REGISTRY/NAME:TAG, or oci-archive:FILE or docker-archive:FILE'
const NO_WAIT = 'return at once, while the nodes fetch the image'

/** `atelier image`: container images on the servers of the nodes. */
export function imageCommand(context: CliContext): Command {
  const leaf = (name: string, teaching: Teaching) =>
    apiCommand(name, teaching, (command) => withUser(withConfig(command)))
  const nameArgument = new Argument('<name>', 'the name that users choose')

  const add = leaf('add', {
    summary: 'offer an image to users',
    description:
      'Gives a name to the image that the source has now, and waits until all online nodes have fetched it. Each server needs skopeo, umoci and crun.',
    examples: [
      ['atelier image add tidyverse docker://docker.io/rocker/tidyverse:4.6', 'from a registry'],
      ['atelier image add course oci-archive:/srv/course.tar', 'from a file that all nodes have'],
    ],
  })
    .addArgument(nameArgument)
    .argument('<source>', SOURCE)
    .option('--no-wait', NO_WAIT)
    .action((name: string, source: string, options: ImageOptions) =>
      addImage(context, { name, source }, options),
    )

  const list = leaf('list', {
    summary: 'show the images, and which nodes have them',
    description: 'Shows each image with its digest, and why a node cannot fetch it.',
    examples: [['atelier image list', 'as a table']],
  }).action((options: ImageOptions) => listImages(context, options))

  const update = leaf('update', {
    summary: 'get the current version of an image',
    description:
      'Gives the name to the image that its source has now, or to that of another source. Running sessions and submitted jobs keep their version. Nodes that have failed try again at once.',
    examples: [
      ['atelier image update tidyverse', 'if its tag has a new version'],
      [
        'atelier image update tidyverse docker://docker.io/rocker/tidyverse:4.6.1',
        'with another tag',
      ],
    ],
  })
    .addArgument(nameArgument)
    .argument('[source]', SOURCE)
    .option('--no-wait', NO_WAIT)
    .action((name: string, source: string | undefined, options: ImageOptions) =>
      updateImage(context, { name, source }, options),
    )

  const remove = leaf('remove', {
    summary: 'withdraw an image',
    description:
      'Withdraws all versions of an image, and lists the schedules that use it. Running sessions and jobs continue, and waiting ones fail. Each node deletes the files when nothing uses them.',
    examples: [['atelier image remove tidyverse', 'users cannot choose it any more']],
  })
    .addArgument(nameArgument)
    .action((name: string, options: ImageOptions) => removeImage(context, name, options))

  return describe(new Command('image'), {
    summary: 'offer container images on your own servers',
    description:
      'Container images in which users run sessions and jobs on the servers of the nodes.',
    examples: [['atelier image list', 'shows the images']],
    subcommands: [add, list, update, remove],
  })
}
