# Two images of Atelier, for a cluster of containers or Kubernetes. packaging/images.sh builds and pushes both. By hand:
#   VERSION=$(packaging/version.sh)
#   docker build --build-arg BUILD_VERSION=$VERSION --target atelier --tag atelier:$VERSION .
#   docker build --build-arg BUILD_VERSION=$VERSION --target sessions --tag atelier-sessions:$VERSION .
# The first has the node and the Launcher, the second also JupyterLab, VS Code, RStudio, Python and R.
# Both run as the account atelier (uid 1000) and write only to /var/lib/atelier, /home and /tmp.
ARG NODE_IMAGE=docker.io/library/node:26-bookworm-slim
ARG DEBIAN_IMAGE=docker.io/library/debian:bookworm-slim
# The IDEs take most of the time. To reuse them for another version of Atelier, build the target ides once and name its image here.
ARG IDES_IMAGE=ides

FROM ${NODE_IMAGE} AS build
RUN apt-get update && apt-get install --yes --no-install-recommends patchelf
WORKDIR /build
# The packages change less often than the sources, so this layer is cached.
COPY package.json package-lock.json ./
RUN npm ci --no-audit --no-fund
COPY . .
# The build sees no Git history. Without this argument, the version ends in "unknown" instead of the commit.
ARG BUILD_VERSION=
# The Debian package has the program at the same paths as on servers, with its own Node.
RUN node build.js && node packaging/deb/build.js / && dpkg-deb --extract /atelier_*.deb /program

FROM ${DEBIAN_IMAGE} AS base
RUN groupadd --gid 1000 atelier \
  && useradd --uid 1000 --gid 1000 --create-home --shell /bin/bash atelier \
  && install -d -o atelier -g atelier /var/lib/atelier /var/lib/atelier-shared /var/lib/extrausers
# In a pod, the node writes the accounts of its users to /var/lib/extrausers, and the Launcher finds them there.
RUN apt-get update && apt-get install --yes --no-install-recommends libnss-extrausers && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
  && sed -i -E 's/^(passwd|group):.*/& extrausers/' /etc/nsswitch.conf
COPY packaging/docker/atelier.toml /etc/atelier/atelier.toml
WORKDIR /home/atelier
EXPOSE 8787/tcp 7946/udp
VOLUME /var/lib/atelier
# Like load balancers, this asks whether the node answers. /ready would also check the database.
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s \
  CMD ["/usr/lib/atelier/node/bin/node", "-e", "fetch('http://127.0.0.1:8787/health').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
ENTRYPOINT ["/usr/bin/atelier"]
CMD ["start"]

FROM base AS ides
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
    ca-certificates curl fonts-dejavu-core git less nano openssh-client openssh-server procps python3 python3-pip \
    python3-venv rsync \
    r-base r-base-dev r-cran-ggplot2 r-cran-irkernel r-cran-rmarkdown r-cran-shiny \
    libcurl4-openssl-dev libfontconfig-dev libfribidi-dev libharfbuzz-dev libssl-dev libtiff-dev libxml2-dev \
  && rm -rf /var/lib/apt/lists/* /var/cache/apt/* /etc/ssh/ssh_host_*
# Replaces the default of ides.vscode_extensions, for example with [].
ARG VSCODE_EXTENSIONS=
# Set ides.jupyter_packages and ides.jupyter_versions, for example to ["jupytext"] and newest.
ARG JUPYTER_PACKAGES=[]
ARG JUPYTER_VERSIONS=tested
# Sets ides.newest_r, which adds 2 GB.
ARG NEWEST_R=false
# In pods, sessions start Jupyter and VS Code by their names. RStudio exists only for x86-64.
RUN --mount=type=bind,from=build,source=/program/usr/lib/atelier,target=/usr/lib/atelier \
  --mount=type=bind,from=build,source=/program/usr/bin,target=/usr/local/sbin \
  atelier ide install jupyterlab jupyter-notebook vscode ${VSCODE_EXTENSIONS:+--set "ides.vscode_extensions=$VSCODE_EXTENSIONS"} \
    --set "ides.jupyter_packages=$JUPYTER_PACKAGES" --set "ides.jupyter_versions=$JUPYTER_VERSIONS" \
  && if [ "$(uname -m)" = x86_64 ]; then atelier ide install rstudio --set "ides.newest_r=$NEWEST_R" \
    && ln -s /opt/atelier/ides/rstudio/env/bin/quarto /usr/local/bin/; fi \
  && ln -s /opt/atelier/ides/jupyter/venv/bin/jupyter-lab /opt/atelier/ides/jupyter/venv/bin/jupyter-notebook /usr/local/bin/ \
  && rm -rf /root/.npm /root/.cache /tmp/* /var/lib/apt/lists/* /var/cache/apt/*

FROM ${IDES_IMAGE} AS sessions
COPY --from=build /program/usr/lib/atelier /usr/lib/atelier
COPY --from=build /program/usr/bin/atelier /usr/bin/atelier
COPY packaging/docker/code-server /usr/local/bin/code-server
# Personal Python environments are made from the template in this folder.
ENV ATELIER_KIT=/opt/atelier/ides/jupyter PATH=/usr/local/bin:/usr/bin:/bin LANG=C.UTF-8
USER 1000:1000

FROM base AS atelier
COPY --from=build /program/usr/lib/atelier /usr/lib/atelier
COPY --from=build /program/usr/bin/atelier /usr/bin/atelier
USER 1000:1000
