# shellcheck shell=sh
# Fills the folder `pages`, in which Jupyter finds Atelier's extensions and their settings.
# shellcheck disable=SC2154

# Adds Atelier's menu to the pages, or a link to those of Notebook 6.
write_pages() {
  if [ "$GIVEN_DIALECT" = classic ]; then
    mkdir -p -- "$pages/nbconfig" "$pages/nbextensions/atelier"
    printf %s '{"load_extensions":{"atelier/main":true}}' >"$pages/nbconfig/common.json"
    cat "$ATELIER_RUNTIME/ides/jupyter/classic-extension.js" >"$pages/nbextensions/atelier/main.js"
  else
    # JupyterLab would write the session's secret into its pages. They do not need it, because the proxy adds it, and a
    # page that stays open during a restart would send the old one.
    printf %s '{"token":""}' >"$pages/labconfig/page_config.json"
    # The extension provides the disabled service itself.
    write_extension atelier 'The way back to Atelier' "$ATELIER_RUNTIME/ides/jupyter/extension.js" \
      '"@jupyterlab/hub-extension:connectionlost"'
    cat "$ATELIER_RUNTIME/ides/jupyter/assistant_config.py" "$ATELIER_RUNTIME/ides/jupyter/jupyter_server_config.py" \
      >"$pages/jupyter_server_config.py"
    echo "c.AtelierHistory.max_mib = $GIVEN_HISTORY_MIB" >>"$pages/jupyter_server_config.py"
    printf %s '{"ServerApp":{"jpserver_extensions":{"atelier_history.extension":true}}}' >"$pages/jupyter_server_config.d/atelier-history.json"
    if [ -n "$GIVEN_KEEPS_OUTPUT" ]; then write_output_keeper; fi
  fi
  export JUPYTER_CONFIG_PATH="$pages${JUPYTER_CONFIG_PATH:+:$JUPYTER_CONFIG_PATH}"
  export JUPYTER_PATH="$pages${JUPYTER_PATH:+:$JUPYTER_PATH}"
}

# Adds the extensions of the server and of its pages that keep the output of cells.
write_output_keeper() {
  printf %s '{"ServerApp":{"jpserver_extensions":{"atelier_output.keeper":true}}}' >"$pages/jupyter_server_config.d/atelier-output.json"
  write_extension atelier-output 'Shows the output that arrived while the page was closed' \
    "$ATELIER_RUNTIME/ides/jupyter/kept-output/extension.js" ''
}

# Writes an extension of JupyterLab. The arguments are its name, description and script, and the plugins that it disables.
write_extension() {
  printf '{"name":"%s","version":"1.0.0","description":"%s","jupyterlab":{"extension":true,"disabledExtensions":[%s],"_build":%s}}' \
    "$1" "$2" "$4" '{"load":"static/extension.js","extension":"./extension"}' >"$pages/labextensions/$1/package.json"
  print_page_script "$3" >"$pages/labextensions/$1/static/extension.js"
}
