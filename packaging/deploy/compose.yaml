# Three nodes on one machine, for trying a cluster. docs/deploying.md explains how to start them.
name: grape

x-node: &node
  image: ${GRAPE_IMAGE:-grape}
  command: [--bootstrap, "db1,db2,db3", /var/lib/grape/node]
  environment:
    GRAPE__SERVICE__HOST: 0.0.0.0
    GRAPE__CLUSTER__P2P__HOST: 0.0.0.0
    GRAPE__CLUSTER__TOKEN: ${GRAPE_TOKEN:?the secret of the nodes, with at least 16 characters}
    GRAPE__SERVICE__API_KEY: ${GRAPE_API_KEY:?the key for clients}
  restart: unless-stopped
  stop_grace_period: 60s

services:
  db1:
    <<: *node
    ports: ["127.0.0.1:6333:6333", "127.0.0.1:6334:6334"]
    volumes: ["db1:/var/lib/grape"]
  db2:
    <<: *node
    ports: ["127.0.0.1:6343:6333", "127.0.0.1:6344:6334"]
    volumes: ["db2:/var/lib/grape"]
  db3:
    <<: *node
    ports: ["127.0.0.1:6353:6333", "127.0.0.1:6354:6334"]
    volumes: ["db3:/var/lib/grape"]

volumes:
  db1:
  db2:
  db3:
