import { z } from 'zod'
import { IDE_NAMES } from '../ide-names.ts'
import { KEY_FACTS, nameList, optionalPath } from '../key-facts.ts'

/** A package for pip, with its extras and versions. URLs are not allowed, because they could contain a password. */
const REQUIREMENT = /^[A-Za-z\d][\w.-]*(?:\[[\w,. -]+\])?(?: ?[<>=!~][\w<>=!~.*+, ]+)?$/

const pathList = z.array(z.string().regex(/^(~\/|\/)/))
const ideList = z.array(z.enum(IDE_NAMES))
const requirementList = z.array(z.string().regex(REQUIREMENT))
const urlWithoutLogin = z.url({ protocol: /^https?$/ }).refine((url) => !/\/\/[^/]*@/.test(url))

const languagePlaces = (language: string, example: string) =>
  z.strictObject({
    paths: pathList.default([]).register(KEY_FACTS, {
      description: `More places to search for ${language} versions: paths or patterns of programs and environments.`,
      otherwise: 'only the standard places',
      example: [example],
      right: 'a list of paths that begin with / or ~/',
    }),
    modules: nameList.default([]).register(KEY_FACTS, {
      description: `Environment modules that provide ${language}.`,
      otherwise: 'none',
      example: [`${language.toLowerCase()}/latest`],
      right: 'a list of module names',
    }),
  })

const repository = (description: string, example: string) =>
  z
    .string()
    .regex(/^(https?:\/\/[\w.:[\]-]+|file:\/\/)(\/[\w.~%+/-]*)?$/)
    .optional()
    .register(KEY_FACTS, {
      description: `${description} The settings of users override it.`,
      otherwise: 'the default of each program',
      example,
      right:
        'a URL that begins with https://, http:// or file:// and has no password, because users can read it',
    })

export const idesTable = z
  .strictObject({
    directory: optionalPath({
      description: 'Where IDEs are installed.',
      otherwise: 'the folder ides in data.directory',
      example: '/opt/atelier/ides',
    }),
    install: z.boolean().default(true).register(KEY_FACTS, {
      description: 'Whether atelier start installs the IDEs that are missing.',
    }),
    in_images: ideList.default([]).register(KEY_FACTS, {
      description:
        'The IDEs that the container images of sessions contain. Users can start them although they are not installed on the nodes. Pods run those of their image even if the nodes have their own.',
      otherwise: 'none',
      example: ['jupyterlab', 'vscode'],
    }),
    keep_notebook_output: z.boolean().default(true).register(KEY_FACTS, {
      description:
        'Whether JupyterLab and Jupyter Notebook keep the output that arrives while no tab is open, and write it into the notebook. Running sessions keep their setting.',
    }),
    history_mib: z.int().min(0).max(100_000).default(256).register(KEY_FACTS, {
      description:
        'The most space in each home for the earlier versions of files that JupyterLab, Jupyter Notebook and RStudio keep, in MiB. A file gets versions if it has at most half this size. 0 turns them off. Running sessions keep their setting.',
    }),
    jupyter_packages: requirementList.default([]).register(KEY_FACTS, {
      description:
        'More packages that "atelier ide install jupyterlab" installs into Jupyter\'s own environment, such as extensions with a server part. Notebooks cannot import them.',
      otherwise: 'none',
      example: ['jupyterlab-git', 'jupytext>=1.16'],
      right: 'a list of requirements such as "jupytext" or "python-lsp-server[all]>=1.12"',
    }),
    jupyter_versions: z.enum(['tested', 'newest']).default('tested').register(KEY_FACTS, {
      description:
        'Which versions of Jupyter and its dependencies "atelier ide install jupyterlab" installs: those that this release of Atelier was tested with, or the newest.',
    }),
    newest_r: z.boolean().default(true).register(KEY_FACTS, {
      description:
        'Whether "atelier ide install rstudio" installs the newest R that RStudio can run although the server has an older one. The R of the server stays the default.',
    }),
    vscode_extensions: z
      .array(z.string().regex(/^\w[\w-]*\.\w[\w-]*(?:@\d[\w.-]*)?$/))
      .default(['ms-python.python', 'ms-toolsai.jupyter', 'REditorSupport.r'])
      .register(KEY_FACTS, {
        description:
          'The extensions of VS Code that "atelier ide install vscode" installs for all users. A name may end with @ and a version.',
        right: 'a list of names such as "ms-python.python" or "ms-python.python@2025.4.0"',
      }),
    vscode_gallery: urlWithoutLogin.optional().register(KEY_FACTS, {
      description:
        'The API of the gallery from which the installer and users get extensions of VS Code.',
      otherwise: 'Open VSX, the gallery of code-server',
      example: 'https://extensions.example.org/vscode/gallery',
      right:
        'a URL that begins with http:// or https:// and has no password, because users can read it',
    }),
    vscode_vsix_directory: optionalPath({
      description:
        'A folder of .vsix files. The installer then installs all of them for all users, and uses no gallery.',
      otherwise: 'the installer uses the gallery',
      example: '/srv/vscode-extensions',
    }),
    rserver: optionalPath({
      description:
        'The program of RStudio Server 2024.12 or newer. Sessions then use this server unless their image has its own, and "atelier start" does not install RStudio.',
      otherwise:
        "rserver on the system's PATH or in /usr/lib/rstudio-server/bin unless it is Posit Workbench's, else the RStudio that Atelier installs",
      example: '/opt/rstudio-server/bin/rserver',
    }),
  })
  .prefault({})

/** `[python]`: where to find Python versions. */
export const pythonTable = languagePlaces('Python', '~/venvs/*')
  .extend({
    index: repository(
      'The package index of pip and uv in sessions and jobs.',
      'https://packages.example.org/pypi/simple',
    ),
  })
  .prefault({})

/** `[r]`: where to find R versions. */
export const rTable = languagePlaces('R', '/opt/R/*')
  .extend({
    repository: repository(
      'The repository that R uses as CRAN in sessions and jobs.',
      'https://packages.example.org/cran/latest',
    ),
  })
  .prefault({})
