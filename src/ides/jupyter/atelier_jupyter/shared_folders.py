"""Makes Jupyter's file operations fit folders in which several accounts work."""

import errno
import json
import os
import shutil
import stat
import subprocess
from contextlib import suppress
from pathlib import Path
from types import SimpleNamespace

from . import problems

HOME = Path.home().resolve()


def team_of(path):
    """Returns the team folder that contains a file or folder, or None."""
    folder = Path(path).parent.resolve()
    return next((each for each in [*reversed(folder.parents), folder] if os.path.exists(each.parent / ".atelier-teams")), None)


def is_shared(path):
    """Returns whether other accounts can change the folder that contains a file. As in trust.sh, the home is never shared."""
    with suppress(OSError):
        folder = Path(path).parent.resolve()
        found = folder.stat()
        return HOME not in (folder, *folder.parents) and bool(found.st_uid != os.getuid() or found.st_mode & 0o022 or team_of(path))
    return False


def open_to_group(path):
    """Lets the group of a folder like 2770 change a file that it can read, whatever the umask. Team folders have ACLs for that."""
    with suppress(OSError):
        mode = os.lstat(path).st_mode
        is_of_group = os.stat(os.path.dirname(path)).st_mode & 0o2020 == 0o2020
        if is_of_group and mode & 0o060 == 0o040 and is_shared(path) and not team_of(path):
            os.chmod(path, mode | stat.S_IWGRP)


def has_acl(path: str) -> bool:
    with suppress(OSError):
        return bool(os.getxattr(path, "system.posix_acl_access", follow_symlinks=False))
    return False


def close_without_acl(source: str, target: str) -> None:
    """Makes a copy private if its file system has dropped the ACL, whose mask would become the right of the group."""
    if has_acl(source) and not has_acl(target):
        with suppress(OSError):
            os.chmod(target, os.stat(target).st_mode & 0o700)


def keeps_access(source: str, target: str) -> bool:
    """Returns whether a move certainly needs no change of permissions."""
    if team_of(source) or team_of(target):
        return team_of(source) == team_of(target)
    return os.path.dirname(source) == os.path.dirname(target) or not (is_shared(source) or is_shared(target))


def move(source: str, target: str) -> None:
    """Renames, or else runs the code of the page Files. shutil.move would delete what programs write while it copies."""
    from tornado.web import HTTPError

    if keeps_access(source, target):
        try:
            return os.rename(source, target)
        except OSError as error:
            if error.errno != errno.EXDEV:
                raise
    command = [os.environ["ATELIER_DIRECTORY"] + "/bin/atelier", "team", "move", "--json", "--", source, target]
    done = subprocess.run(command, capture_output=True, encoding="utf-8", errors="replace", check=False)
    try:
        answer = json.loads(done.stdout or done.stderr)
    except ValueError:
        raise HTTPError(500, f"Cannot move {source}: {problems.sentence(done.stderr)}") from None
    if done.returncode != 0:
        # Not 409, for which JupyterLab offers to delete the target.
        raise HTTPError(400, answer["error"]["message"])
    if answer["note"]:
        problems.log(answer["note"])
    return None


def share_files(change, _server):
    from jupyter_server.services.contents import filecheckpoints

    def checkpoint_path(proceed, checkpoints, checkpoint_id, path):
        """Keeps checkpoints in the home. Beside the file, they would belong to the first colleague who saves."""
        file = Path(checkpoints._get_os_path(path.strip("/")))
        if not is_shared(file):
            return proceed()
        top = HOME / ".local/share/atelier/jupyter/checkpoints"
        folder = top / file.parent.resolve().relative_to("/")
        with suppress(OSError):
            top.mkdir(0o700, parents=True, exist_ok=True)
            folder.mkdir(parents=True, exist_ok=True)
        return str(folder / f"{file.stem}-{checkpoint_id}{file.suffix}")

    def copy_rights(proceed, source, target, **_options):
        """Leaves a copy the rights of its new folder. Only the backup during a save needs those of its source."""
        if team_of(source) and not is_shared(target) and not os.path.islink(target):
            # copystat would also copy the team's ACL.
            found = os.stat(source)
            with suppress(OSError):
                os.chmod(target, found.st_mode & 0o700)
                os.utime(target, ns=(found.st_atime_ns, found.st_mtime_ns))
            return None
        if not is_shared(target) or os.path.basename(target).startswith(".~"):
            proceed()
            return close_without_acl(source, target)
        with suppress(OSError):
            if not os.path.islink(target) and os.stat(source).st_mode & ~os.stat(target).st_mode & stat.S_IXUSR:
                os.chmod(target, os.stat(target).st_mode | 0o110)
        return open_to_group(target)

    change.replace(filecheckpoints.FileCheckpoints, "checkpoint_path", checkpoint_path)
    change.replace(shutil, "copystat", copy_rights)
    # The copy of a folder must be open before its files arrive.
    change.replace(os, "makedirs", lambda proceed, name, *_more, **_options: proceed() or open_to_group(name))
    # Extensions that load later, such as jupytext, replace the manager of contents.
    change.after_start(lambda server: server.contents_manager.register_post_save_hook(lambda os_path, **_: open_to_group(os_path)))


def follow_links(_change: object, _server: object) -> None:
    """Serves downloads, pictures and pages behind links such as ~/teams, as the editors do. Tornado 6.6 refuses these."""
    from jupyter_server.base.handlers import AuthenticatedFileHandler

    # Tornado's own option returns the resolved path, which Jupyter then cannot compare with its root.
    AuthenticatedFileHandler._resolve_symlink_target = staticmethod(lambda path, *_: path)


def move_and_delete(change, _server):
    from jupyter_server.services.contents import filemanager

    def delete(path):
        """Uses the team's bin, where colleagues find the file again."""
        if not (team := team_of(path)):
            return plain_delete(path)
        from send2trash.plat_other import trash_move

        for name in ("files", "info"):
            os.makedirs(team / ".Trash-team" / name, exist_ok=True)
        file = Path(path).parent.resolve() / os.path.basename(path)
        return trash_move(bytes(file), bytes(team / ".Trash-team"), bytes(team))

    # Without `replace`, which would answer a full disk by leaving the change out.
    filemanager.shutil = SimpleNamespace(**{**vars(filemanager.shutil), "move": move})
    plain_delete, filemanager.send2trash = filemanager.send2trash, delete
    # Nothing would fail if Jupyter kept these imports and called other functions.
    for method, names in {"rename_file": {"shutil", "move"}, "delete_file": {"send2trash"}}.items():
        if not names <= set(getattr(filemanager.AsyncFileContentsManager, method).__code__.co_names):
            change.leave_out(f"Jupyter's {method} does not call the function that Atelier replaces.")
