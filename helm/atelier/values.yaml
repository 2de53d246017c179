# The settings of the chart. docs/administrators/kubernetes-install.md explains how to choose them.
# helm refuses unknown names and wrong types, and says where they are.

# For the `condition` of a parent chart. This chart itself ignores it.
enabled: true

# The number of nodes: pods that serve the pages and forward requests to the sessions. Two or more survive the loss of a server.
replicas: 2

# The images that you have built with the Dockerfile of Atelier. An empty tag means the version of the chart.
image:
  repository: atelier
  tag: ''
  pullPolicy: IfNotPresent
# The names of secrets with which pods can pull images.
imagePullSecrets: []

# Atelier's own configuration, with the tables and keys of docs/reference/configuration.md. For example:
#   config:
#     auth: { method: openid, ... }
#     limits: { '*': { sessions: 5 } }
# The chart sets what follows from the settings below: addresses, database, keys and the Launcher cluster.
config: {}

# Which group wins if several tables of config.limits or sessionPods.plugin.pods set the same key for a user: the last one in this
# list. Helm does not keep the order of the tables themselves. For example: ['@students', '@admins']
groupOrder: []

# Which tables of config and sessionPods.plugin come first. The first credential of a kind, the first profile and the first queue
# are the defaults. Tables that you do not list follow in alphabetical order. For example: credentials: [lake, archive]
order:
  credentials: []
  profiles: []
  apps: []
  queues: []
  gpu_types: []

# The user id and group id of all pods, including those of sessions. On OpenShift, use the first id of the namespace's range.
# Choose it before you install, because the files of users belong to this id.
userId: 1000

# Files with secrets, for the configuration's keys that end in _file. They are in /etc/atelier/secrets. The chart stores `files`
# in a secret of its own. `existing` names other secrets: each of their keys is a file.
secrets:
  files: {}
  existing: []

# The key that all nodes share. The chart generates one and keeps it, also when you uninstall the release. With Argo CD and other
# tools that only render the chart, create a secret with the key cluster.key (32 random bytes in base64), and name it here.
clusterKey:
  existingSecret: ''

# The Postgres database, version 14 or newer: its URL, or the name of a secret that contains it. Without either, the chart runs a
# Postgres in a single pod, without backups. Use that only to try Atelier.
externalDatabase:
  url: ''
  existingSecret: ''
  # The key of the URL in that secret. CloudNativePG calls it uri.
  existingSecretKey: database-url
postgres:
  image: docker.io/library/postgres:17
  # The name of a secret with the key postgres-password, for Argo CD. Without one, the chart generates a password and keeps it.
  existingSecret: ''
  # An empty size keeps the data only as long as the pod exists.
  size: 8Gi
  storageClass: ''
  resources:
    requests: { cpu: 100m, memory: 256Mi }

# The pods in which sessions and jobs run.
sessionPods:
  # The images that users can choose. The first one is the default. An empty list means the image atelier-sessions beside `image`.
  images: []
  # The IDEs in these images.
  ides: [jupyterlab, jupyter-notebook, vscode, rstudio]
  # The namespace of these pods. It must exist. Empty means that of the release.
  namespace: ''
  # More settings of the Kubernetes plugin, with the tables and keys of docs/administrators/kubernetes.md. For example:
  #   plugin: { pods: { '*': { max_cpus: 8, disk_mib: 20480 } }, gpu_types: { a100: { max: 4 } } }
  # Unless you set default_memory_mib or max_memory_mib for '*', a pod may use 4096 MiB.
  plugin: {}

# Pulls the images of sessions on every server ahead of time, so that the first session there starts without a download.
imagePuller:
  enabled: false
  # Images beside those in sessionPods.
  extraImages: []
  # Empty means the node_selector of sessionPods.plugin.pods."*". The tolerations are added to those of that table.
  nodeSelector: {}
  tolerations: []
  # For each image.
  resources:
    requests: { cpu: 1m, memory: 8Mi }
    limits: { cpu: 50m, memory: 32Mi }

# The home directories of users, mounted at /home in the pods of sessions.
homes:
  # Gives each user a volume of their own, with the size, class and access mode below. Atelier never deletes these volumes.
  perUser: false
  # The name of an existing claim. Without one, the chart creates a claim, and keeps it when you uninstall the release.
  existingClaim: ''
  # An empty size means no shared homes: what a session stores is lost when it ends.
  size: 20Gi
  storageClass: ''
  # With ReadWriteOnce, all sessions run on one server of the cluster. For several, use storage that supports ReadWriteMany.
  accessModes: [ReadWriteOnce]

# The output of jobs. An empty size keeps it only as long as the pod of its node exists.
jobOutput:
  size: 5Gi
  storageClass: ''
  # The name of a claim with ReadWriteMany that all nodes share. Every node can then show the output of all jobs.
  sharedClaim: ''

# How browsers reach Atelier. Without an Ingress or an HTTPRoute, use kubectl port-forward.
service:
  type: ClusterIP
  port: 8787
  # PreferDualStack gives the Service an IPv4 and an IPv6 address in a cluster that has both.
  ipFamilyPolicy: ''
  annotations: {}
ingress:
  enabled: false
  host: ''
  className: ''
  # traefik adds the annotations for TLS, and nginx those of the retired ingress-nginx. Empty adds none, as for F5's controller.
  controller: nginx
  # The name of a secret with the certificate. If a proxy in front has it instead, set config.routing.public_url to https://….
  tlsSecret: ''
  # Accepts plain HTTP, where passwords travel openly and a page in a session has all rights of its user.
  allowHttp: false
  annotations: {}
# For the Gateway API.
httpRoute:
  enabled: false
  host: ''
  # The Gateways that serve the route. For example: [{ name: public, namespace: gateways, sectionName: https }]
  parentRefs: []
  # Whether browsers reach the Gateway with HTTPS.
  tls: true
  # 0s lets requests take any time. Empty leaves the timeout to the Gateway.
  requestTimeout: 0s
  annotations: {}

# Blocks other pods from the ports that only nodes and Prometheus need, and from the programs in sessions.
networkPolicy:
  enabled: true
  # Who may read the metrics, as peers of a NetworkPolicy. An empty list means all pods.
  metricsFrom: []
  # Keeps sessions and jobs from the metadata servers of clouds, and from Atelier's database.
  sessionEgress:
    enabled: true
    # The addresses or networks of an external database. If neither this list nor externalDatabase.url has an IP address, the
    # port of the database is closed on all servers: the port in externalDatabase.url, or else databasePort.
    databaseAddresses: []
    databasePort: 5432
    # More addresses or networks to close.
    blocked: []
    # Exceptions, as egress rules of a NetworkPolicy.
    allowed: []

# For the Prometheus operator.
serviceMonitor:
  enabled: false
  labels: {}
  interval: 30s

disruptionBudget:
  enabled: true

serviceAccount:
  # An existing service account. Without one, the chart creates an account and its role.
  existingName: ''
  annotations: {}

resources:
  node:
    requests: { cpu: 200m, memory: 384Mi }
    limits: { memory: 1Gi }
  launcher:
    requests: { cpu: 50m, memory: 192Mi }
    limits: { memory: 512Mi }

# Labels for all objects and pods of the chart. The pods of sessions get labels from `patch` in sessionPods.plugin.pods.
commonLabels: {}

# More objects for the release, such as an ExternalSecret. Helm installs an object as it is, and renders a text as a template.
extraObjects: []

# The pods of the nodes. These have the form of the same fields of a pod.
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ''
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
