// The server takes shortcuts at its start. These tests compare its answers with those of Jupyter's own code.
import { existsSync, readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import t, { type Test } from 'tap'
import { makeFolder, write } from '../../ides/fixtures/home-jobs.ts'
import { CACHE, makeHome, PREFIX, startIde } from '../../ides/fixtures/running-ide.ts'

const home = makeHome(t)

function writeBelow(path: string, text: string): void {
  const folders = dirname(path).split('/')
  for (let count = 1; count <= folders.length; count++) {
    const folder = join(home, ...folders.slice(0, count))
    if (!existsSync(folder)) makeFolder(folder)
  }
  write(home, path, text)
}

/** Makes the server's Python evaluate the expression in the query of /evaluate. */
const EVALUATE = `
import tornado.web
class Evaluate(tornado.web.RequestHandler):
    def get(self):
        self.finish(str(eval(self.get_argument("code"), {name: __import__(name) for name in ("sys", "gc", "jsonschema")})))
def _load_jupyter_server_extension(server):
    server.web_app.add_handlers(".*", [(server.base_url + "evaluate", Evaluate)])
`
const [python = ''] = readdirSync(join(CACHE, 'jupyter/venv/lib'))
const packages = `.local/lib/${python}/site-packages`
writeBelow(`${packages}/evaluate.py`, EVALUATE)
const CONFIG = 'c.ServerApp.jpserver_extensions = {"evaluate": True}\n'

async function start(t: Test, config = '') {
  writeBelow('.jupyter/jupyter_server_config.py', CONFIG + config)
  const running = await startIde(t, 'jupyterlab', { home })
  const text = async (path: string) => (await running.ask('GET', `${PREFIX}/${path}`)).body
  return {
    running,
    json: async (path: string) => JSON.parse(await text(path)),
    evaluate: (code: string) => text(`evaluate?code=${encodeURIComponent(code)}`),
  }
}

await t.test('the server loads rarely used modules when it needs them', async (t) => {
  const { running, evaluate } = await start(t)
  await running.ask('GET', `${PREFIX}/lab`)
  const slow = '{"rfc3987_syntax", "requests", "send2trash", "nbconvert"}'
  t.equal(await evaluate(`sorted(${slow} & set(sys.modules))`), '[]')
  t.equal(await evaluate('gc.isenabled() and gc.get_threshold()[0] < 10_000'), 'True')

  for (const [format, right, wrong] of [
    ['iri', 'a://b/ü', 'a b'],
    ['idn-hostname', 'ü.example', '-ü'],
    ['uri-template', '/{a}', '/{a'],
    ['duration', 'P1D', 'P'],
  ]) {
    const conforms = `jsonschema.FormatChecker().conforms(text, "${format}")`
    t.equal(await evaluate(`[${conforms} for text in ("${right}", "${wrong}")]`), '[True, False]')
  }

  write(home, 'old.txt', '')
  await running.ask('DELETE', `${PREFIX}/api/contents/old.txt`)
  t.ok(existsSync(join(home, '.local/share/Trash/files/old.txt')), 'a deleted file is in the trash')
})

await t.test('the server knows the export formats without nbconvert', async (t) => {
  // With any setting of an exporter, the server asks nbconvert.
  const formats = await (await start(t, 'c.PDFExporter.enabled = True')).json('api/nbconvert')
  t.has(formats, {
    html: { output_mimetype: 'text/html' },
    pdf: { output_mimetype: 'application/pdf' },
  })

  const later = await start(t)
  t.strictSame(await later.json('api/nbconvert'), formats)
  t.equal(await later.evaluate('"nbconvert" in sys.modules'), 'False')

  const { pdf: _disabled, ...others } = formats
  const configured = await start(t, 'c.PDFExporter.enabled = False')
  t.strictSame(await configured.json('api/nbconvert'), others, 'unless a setting changes them')
})
