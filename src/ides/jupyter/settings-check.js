// The part of jupyter-extension.js that shortens the start of a page. JupyterLab compiles the schema of each plugin's settings
// twice with Ajv: to check the user's values, and to add and check the defaults. That is a quarter of its start.

/** The keywords of a schema's root that can refuse an empty object. */
const REFUSES_EMPTY = /^(required|minProperties|const|enum|not|if|\$ref|(all|any|one)Of)$/

/** Skips the first compilation for plugins whose settings the user has not changed. */
function checkSettingsFaster(prototype) {
  const validateData = prototype?.validateData
  if (validateData === undefined) return
  prototype.validateData = function (plugin, ...rest) {
    const { _validator: validator, _composer: composer } = this
    // These fields are private, so another version of JupyterLab may lack them.
    if (!validator?.opts?.code || !composer?.opts?.code)
      return validateData.call(this, plugin, ...rest)
    for (const { opts } of [validator, composer]) {
      // The code runs only a few times, and JupyterLab checks each schema itself.
      opts.code.optimize = 0
      opts.validateSchema = false
    }
    const isEmpty = plugin.raw === '{}' && !Object.keys(plugin.schema).some(refusesEmpty)
    if (isEmpty) this._validator = acceptingAll(validator, plugin.id)
    try {
      return validateData.call(this, plugin, ...rest)
    } finally {
      this._validator = validator
    }
  }
}

const refusesEmpty = (keyword) => REFUSES_EMPTY.test(keyword)

/** Returns an Ajv that is like this one, but accepts all settings of one plugin. */
function acceptingAll(ajv, id) {
  const keys = [id, `jupyterlab-plugin:${encodeURIComponent(id)}`]
  const getSchema = (key) => (keys.includes(key) ? () => true : ajv.getSchema(key))
  return new Proxy(ajv, { get: (_, name) => (name === 'getSchema' ? getSchema : ajv[name]) })
}
