# build.js gives the version and the finished files. rpmbuild must not strip, compile or link any of them.
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w9.zstdio
%global _binary_filedigest_algorithm 8
# The same sources always give the same package.
%global _buildhost localhost
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: atelier
Version: %{given_version}
Release: 1.el9
Summary: Open workbench: RStudio, Jupyter and VS Code in the browser
License: MIT
# The search would add the interpreters of all scripts in npm and in the manual.
AutoReqProv: no
Requires: diffutils, findutils, glibc >= 2.28, gzip, libstdc++, pam, tar, util-linux
# The Launcher's unit has Upholds=, which Red Hat 8 lacks.
Requires: systemd >= 249
Requires(post,preun,postun): systemd
# Perl keeps the order of the two outputs of a job.
Recommends: ca-certificates, iproute, nftables, perl-interpreter
Suggests: nginx, openssh-server, postgresql-server, python3.12

%description
Runs sessions and batch jobs of many users on one server or on a cluster of
identical nodes. You can stop, upgrade or lose any node while people work:
their sessions keep running.

Atelier needs Postgres 14 or newer, on this server or on another one.

%files
%dir /etc/atelier
%config(noreplace) /etc/atelier/atelier.toml
%config(noreplace) /etc/pam.d/atelier
/usr/bin/atelier
/usr/lib/atelier
/usr/lib/systemd/system/*
/usr/lib/sysusers.d/*
/usr/lib/tmpfiles.d/*
/usr/share/bash-completion/completions/*
/usr/share/doc/atelier
/usr/share/man/man1/*

# In these scripts, $1 is the number of installed versions after the step.
%post
systemd-sysusers atelier.conf || exit 1
systemd-tmpfiles --create atelier.conf || :
if [ "$1" = 1 ]; then
  echo 'Atelier is installed and waits for its configuration. To set up this server, run: atelier setup'
fi

# Only now has rpm removed the files of the old version.
%posttrans
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || :
  # Restarts only units that run. Sessions do not belong to these units. In one command, the node would be down for
  # the starts of both.
  for unit in atelier-launcher atelier; do
    systemctl try-restart "$unit.service" ||
      echo "Atelier is installed but does not start. To see the reason, run: systemctl status $unit"
  done
fi

%preun
if [ "$1" = 0 ]; then
  systemctl --quiet --no-reload disable atelier.socket atelier.service atelier-launcher.service || :
  if [ -d /run/systemd/system ]; then
    systemctl stop atelier.socket atelier.service atelier-launcher.service || :
    if systemctl -q is-active atelier-sessions.service; then
      echo 'Sessions and jobs keep running. To end them, run: systemctl stop atelier-sessions.service'
    fi
  fi
fi

%postun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi
