# A trial of two nodes behind nginx, with one user. Sessions run in the containers of the nodes.
#   docker compose up --build --detach --wait
#   docker compose exec node-1 atelier sign-in      prints a link that signs you in
# Stop or kill a node while you work: docker compose kill node-2
name: atelier

x-node: &node
  build: { context: ., target: sessions }
  image: atelier-sessions
  # Sessions are processes of their own, which outlive their parents.
  init: true
  read_only: true
  # R and pip run programs there while they build packages.
  tmpfs: ['/tmp:exec']
  restart: unless-stopped
  stop_grace_period: 30s
  depends_on:
    postgres: { condition: service_healthy }

services:
  node-1:
    <<: *node
    hostname: node-1
    volumes:
      - ./packaging/docker/compose.toml:/etc/atelier/atelier.toml:ro
      - node-1:/var/lib/atelier
      - shared:/var/lib/atelier-shared
      - homes:/home/atelier
  node-2:
    <<: *node
    hostname: node-2
    volumes:
      - ./packaging/docker/compose.toml:/etc/atelier/atelier.toml:ro
      - node-2:/var/lib/atelier
      - shared:/var/lib/atelier-shared
      - homes:/home/atelier

  nginx:
    image: docker.io/library/nginx:1
    ports: ['127.0.0.1:8080:80']
    volumes:
      - ./packaging/docker/nginx.conf:/etc/nginx/conf.d/default.conf:ro
      - ./nginx/snippets:/etc/nginx/snippets:ro
    depends_on: [node-1, node-2]

  postgres:
    image: docker.io/library/postgres:17
    environment: { POSTGRES_USER: atelier, POSTGRES_PASSWORD: trial }
    volumes: [postgres:/var/lib/postgresql/data]
    healthcheck:
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, atelier]
      interval: 2s
      retries: 60

volumes: { node-1: {}, node-2: {}, shared: {}, homes: {}, postgres: {} }
