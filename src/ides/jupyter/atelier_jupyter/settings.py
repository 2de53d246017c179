"""Ignores single settings in Jupyter's configuration files that cannot work in a session."""

import sys
import traceback
from importlib.util import find_spec

from traitlets import TraitType
from traitlets.config import Config, Configurable

from . import problems

# The sections whose settings reach the server. notebook_shim passes on those of the front ends.
FRONT_ENDS = {"NotebookApp", "LabApp", "JupyterNotebookApp"}
SERVER = FRONT_ENDS | {"ServerApp", "LabServerApp", "ExtensionApp", "JupyterApp", "Application"}
SIGN_IN = {"IdentityProvider", "PasswordIdentityProvider", "LegacyIdentityProvider"}
KERNELS = {"KernelManager", "AsyncKernelManager", "ServerKernelManager", "ConnectionFileMixin"}

# Sections, the names in them that a session cannot use, and the reason.
RESERVED = [
    (
        SERVER,
        "ip port port_retries certfile keyfile client_ca ssl_options websocket_url",
        "Atelier connects your browser to Jupyter.",
    ),
    (
        SERVER | SIGN_IN,
        "token cookie_secret password hashed_password password_required identity_provider_class login_handler_class",
        "Atelier signs you in.",
    ),
    (SERVER, "notebook_dir file_to_run", "Choose the folder when you start a session."),
    (
        SERVER,
        "app_dir core_mode dev_mode watch generate_config show_config show_config_json",
        "Sessions run the installed Jupyter.",
    ),
    (KERNELS, "ip transport", "Kernels use private sockets."),
]

# The file and the section of each setting that was read, by its name.
_origins = {}


def remove_unusable(config, file):
    """Removes the settings of one file that conflict with the session, or that Jupyter would fail on."""
    given = dict(option[2:].split("=", 1) for option in sys.argv if option.startswith("--") and "=" in option)
    given = {key.split(".")[1]: value for key, value in given.items() if key.split(".")[0] in SERVER | KERNELS}
    for section, values in config.items():
        for name, value in list(values.items()) if isinstance(values, Config) else []:
            reason = why_unusable(section, name, given)
            if reason is None:
                _origins.setdefault(name, {})[section] = file
                if name in ("jpserver_extensions", "nbserver_extensions") and isinstance(value, dict):
                    remove_missing_extensions(value, file)
                continue
            del values[name]
            if str(value) != given.get(name):
                problems.ignore_setting(file, f"{section}.{name}", reason)


def why_unusable(section, name, given):
    for sections, names, reason in RESERVED:
        if section in sections and name in names.split():
            return reason
    if section in SERVER and name in given:
        return "Atelier sets this for each session."
    if section in FRONT_ENDS and not is_known(section, name):
        return "This version of Jupyter has no such setting."
    return None


def is_known(section, name):
    """Returns whether notebook_shim accepts a setting. For any other, it keeps the front ends from loading."""
    try:
        from jupyter_server.extension.application import ExtensionApp
        from jupyter_server.serverapp import ServerApp
        from notebook_shim.traits import NotebookAppTraits

        classes = [ServerApp, ExtensionApp, NotebookAppTraits]
        if section == "LabApp":
            from jupyterlab.labapp import LabApp

            classes.append(LabApp)
        if section == "JupyterNotebookApp":
            from notebook.app import JupyterNotebookApp

            classes.append(JupyterNotebookApp)
    except ImportError:
        return True
    return any(isinstance(getattr(each, name, None), TraitType) for each in classes)


def remove_missing_extensions(enabled, file):
    for module in [module for module in enabled if enabled[module] and not find_spec(module.split(".")[0])]:
        del enabled[module]
        problems.ignore_setting(file, f"the server extension {module}", "The Jupyter server lacks this package.")


def ignore_refused_values(change):
    """Makes Jupyter's objects skip a setting whose value they refuse, such as the class of a missing package."""

    def load_config(proceed, self, config, section_names=None, traits=None):
        while True:
            before = dict(self._trait_values)
            try:
                return proceed()
            except Exception as error:
                name = refused_name(error)
                sections = [each for each in self.section_names() if each in config and name in config[each]]
                if not sections:
                    raise
                # The last section wins. notebook_shim may have moved the setting to it from another one.
                del config[sections[-1]][name]
                # traitlets checks only values that change.
                self._trait_values = before
                section = sections[-1] if sections[-1] in _origins[name] else list(_origins[name])[-1]
                problems.ignore_setting(_origins[name][section], f"{section}.{name}", problems.sentence(error))

    change.replace(Configurable, "_load_config", load_config)


def refused_name(error):
    """Returns the name of the setting of a file whose check or observer has raised an exception, or None."""
    refused = None
    # The innermost frame counts, because the outer ones loop over all settings.
    for frame, _line in traceback.walk_tb(error.__traceback__):
        trait, change = frame.f_locals.get("self"), frame.f_locals.get("change")
        name = trait.name if isinstance(trait, TraitType) else change.get("name") if isinstance(change, dict) else None
        if name in _origins:
            refused = name
    return refused
