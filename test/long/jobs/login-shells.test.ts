import t from 'tap'
import { needs } from '../../fixtures/needs.ts'
import { startScript } from '../../launcher/plugins/kit/started-script.ts'

for (const [shell, files] of Object.entries({
  tcsh: {
    '.tcshrc': 'setenv LAB "$EARLY b"\nset path = (/lab $path)\n',
    '.login': 'limit descriptors 99\nsleep 1000 >& /dev/null &\n',
    '.logout': 'echo ran > ~/job/stderr\n',
  },
  zsh: { '.zshenv': 'export LAB="$EARLY b"', '.zprofile': 'path=(/lab $path); ulimit -Sn 99' },
})) {
  t.test(`a user of ${shell} also gets the settings of that shell`, needs('shells'), async (t) => {
    const code = 'pkill -s 0 -x sleep; echo "$LAB ${PATH%%:*} $(ulimit -n) $LATE"'
    const login = { profile: 'export EARLY=a', setup: 'export LATE=$LAB', files }
    const { ended } = startScript(t, code, { ...login, prelude: `export SHELL=/usr/bin/${shell}` })
    t.strictSame(await ended, ['a b /lab 99 a b\n', '', '0\n'])
  })
}
