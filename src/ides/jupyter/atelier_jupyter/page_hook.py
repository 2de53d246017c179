"""Lets several changes use Jupyter's one hook for the configuration of a page."""


def add_page_hook(change, server, hook):
    """Makes each page call `hook(proceed, handler, config)`. `proceed()` returns the result of the earlier hooks."""
    settings = server.web_app.settings
    earlier = settings.get("page_config_hook") or (lambda _handler, page_config, *_args, **_options: page_config)
    settings["page_config_hook"] = change.guard(earlier, hook)
