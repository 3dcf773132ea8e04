# Three replicas on localhost:3001, 3002 and 3003, with Redis ports on 6381, 6382 and 6383.
# The image is built if it is missing, or with --build.

x-node: &node
  image: dotkv:latest
  pull_policy: never
  command: ["node"]
  read_only: true
  tmpfs: ["/tmp:exec"]
  cap_drop: ["ALL"]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 768m
  restart: "no"

x-settings: &settings
  DOTKV_LISTEN: "0.0.0.0:3001"
  DOTKV_REDIS: "0.0.0.0:6379"
  DOTKV_SEEDS: "n1:3001,n2:3001,n3:3001"
  DOTKV_EXPECT: "3"
  # A demo: no TLS and no users. Its ports are published on loopback only. See docs/operate/security.md.
  DOTKV_INSECURE: "true"
  # With this variable, all ports require a password.
  DOTKV_PASSWORD: "${DOTKV_PASSWORD:-}"

services:
  n1:
    <<: *node
    build: . # for all three
    environment:
      <<: *settings
      DOTKV_NAME: n1
      DOTKV_ADVERTISE: "n1:3001"
      DOTKV_REDIS_ADVERTISE: "127.0.0.1:6381"
    ports: ["127.0.0.1:3001:3001", "127.0.0.1:6381:6379"]
    volumes: ["n1-data:/var/lib/dotkv"]
  n2:
    <<: *node
    environment:
      <<: *settings
      DOTKV_NAME: n2
      DOTKV_ADVERTISE: "n2:3001"
      DOTKV_REDIS_ADVERTISE: "127.0.0.1:6382"
    ports: ["127.0.0.1:3002:3001", "127.0.0.1:6382:6379"]
    volumes: ["n2-data:/var/lib/dotkv"]
  n3:
    <<: *node
    environment:
      <<: *settings
      DOTKV_NAME: n3
      DOTKV_ADVERTISE: "n3:3001"
      DOTKV_REDIS_ADVERTISE: "127.0.0.1:6383"
    ports: ["127.0.0.1:3003:3001", "127.0.0.1:6383:6379"]
    volumes: ["n3-data:/var/lib/dotkv"]

volumes:
  n1-data:
  n2-data:
  n3-data:
