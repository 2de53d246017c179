import { IMAGE, IMAGE_VERSIONS, imageSource } from '../images.ts'
import type { Action } from '../lab.ts'

/** Gives the image another version, while jobs run in it and wait for it. */
export const updateImage: Action = {
  weight: 2,
  async run({ lab, person, random, about }) {
    if (lab.run.release !== undefined) return
    const version = random.pick(IMAGE_VERSIONS)
    about(version)
    await person.api('POST', `/images/${IMAGE}/update`, { source: imageSource(lab, version) })
  },
}
