import t from 'tap'
import { programTitle } from '../../../../src/launcher/plugins/kit/program-title.ts'

function titleOf(line: string, notebook?: string): string {
  const words = line.split(' ')
  const name = words[0]?.split('/').at(-1) ?? ''
  return programTitle({ name, words, directory: '/home/ada/sales', notebook })
}

t.test('a program is named by its script or tool, and its folder', async (t) => {
  for (const [line, title] of [
    ['python app.py', 'app.py in sales'],
    ['/v/bin/python3.12 -u -X dev ../staff/app.py --port 1', 'app.py in staff'],
    ['python -m http.server 8000', 'http.server in sales'],
    ['python /v/bin/streamlit run pages/map.py', 'streamlit map.py in pages'],
    ['python -m uvicorn --reload api.main:app', 'uvicorn api.main:app in sales'],
    ['python /v/bin/gunicorn -c conf.py -b localhost:80 wsgi:app', 'gunicorn wsgi:app in sales'],
    ['python /v/bin/flask --app shop run', 'flask shop in sales'],
    ['/usr/lib/R/bin/exec/R --no-echo --file=plumber.R', 'plumber.R in sales'],
    ['node /p/node_modules/.bin/vite', 'vite in sales'],
    ['caddy run', 'caddy in sales'],
  ] as const) {
    t.equal(titleOf(line), title)
  }
  const kernel = 'python -m ipykernel_launcher -f k.json'
  t.equal(titleOf(kernel, '/home/ada/sales/plots.ipynb'), 'plots.ipynb in sales')
  t.equal(titleOf('python app.py', '/home/ada/sales/plots.ipynb'), 'app.py in sales')
})

t.test('a title contains no code, secrets or control characters', async (t) => {
  t.equal(titleOf('python -c serve("secret")'), 'python in sales')
  t.equal(titleOf('R --no-echo -e run("secret")'), 'R in sales')
  t.equal(titleOf('python -m tool --auth ada:secret --token=secret.py'), 'tool in sales')
  t.equal(titleOf('python \u001b[2Ja.py'), '?[2Ja.py in sales')
})
