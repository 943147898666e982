# SPDX-License-Identifier: Apache-2.0
#
# One broker with its bucket in MinIO, for this machine only: see docs/kubernetes.md.
#
#   ADMIN_PASSWORD=... MINIO_PASSWORD=... docker compose up
#
# Kafka is at localhost:9092, the console at https://localhost:9644/ for the user admin.
name: varve

x-varve: &varve
  image: varve:${TAG:-0.4.0}
  # The name is that of the loaded image, not of one in a registry.
  pull_policy: never
  read_only: true
  cap_drop: [ALL]
  tmpfs: ["/tmp:exec"]
  volumes: ["varve:/var/lib/varve"]

services:
  # To the broker, a published port is another machine: the console then takes TLS and a login. Each "up" renews
  # the certificate; the password counts at the first one.
  setup:
    <<: *varve
    environment:
      ADMIN_PASSWORD: ${ADMIN_PASSWORD:?choose the password of the console's user admin}
    entrypoint: [sh, -ec]
    command:
      - |
        cd /var/lib/varve
        varve cert broker broker --host localhost --host 127.0.0.1 --host varve
        printenv ADMIN_PASSWORD | { [ -f first-users ] || varve user create admin --to-file first-users --password-file -; }
        printf 'ssl.truststore.type=PEM\nssl.truststore.location=/var/lib/varve/varve-certs/broker/ca.crt\n' >client.properties

  varve:
    <<: *varve
    depends_on:
      setup: { condition: service_completed_successfully }
      minio: { condition: service_healthy }
    restart: unless-stopped
    stop_grace_period: 60s
    mem_limit: 1g
    # Kafka's port asks for no login, so neither port is published to other machines.
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:9644:9644"]
    environment:
      # Other services of this file connect to varve:29092.
      VARVE_LISTENERS: HOST://0.0.0.0:9092,CONTAINERS://0.0.0.0:29092
      VARVE_ADVERTISED_LISTENERS: HOST://localhost:9092,CONTAINERS://varve:29092
      VARVE_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,CONTAINERS:PLAINTEXT
      VARVE_SSL_KEYSTORE_TYPE: PEM
      VARVE_SSL_KEYSTORE_LOCATION: /var/lib/varve/varve-certs/broker/keystore.pem
      VARVE_FIRST_USERS_FILE: /var/lib/varve/first-users
      VARVE_ARCHIVE_BUCKET: s3://varve?endpoint=http://minio:9000&region=us-east-1
      AWS_ACCESS_KEY_ID: varve
      AWS_SECRET_ACCESS_KEY: &minio-password ${MINIO_PASSWORD:?choose a password for MinIO, of 8 characters or more}
      # For "docker compose exec varve varve ...".
      VARVE_COMMAND_CONFIG: /var/lib/varve/client.properties

  # MinIO's makers publish only its source. This builds the version of Varve's tests, in some minutes, once.
  minio:
    build:
      dockerfile_inline: |
        FROM golang:1.26 AS build
        RUN CGO_ENABLED=0 go install github.com/minio/minio@v0.0.0-20260212201848-7aac2a2c5b7c
        FROM debian:12-slim
        COPY --from=build /go/bin/minio /usr/bin/
    restart: unless-stopped
    environment:
      MINIO_ROOT_USER: varve
      MINIO_ROOT_PASSWORD: *minio-password
      MINIO_BROWSER: "off"
      MINIO_UPDATE: "off"
    # A folder is a bucket.
    entrypoint: [sh, -ec]
    command: ["mkdir -p /srv/minio/varve && exec minio server --quiet /srv/minio"]
    volumes: ["minio:/srv/minio"]
    healthcheck:
      test:
        - CMD
        - bash
        - -c
        - exec 3<>/dev/tcp/127.0.0.1/9000 && printf 'GET /minio/health/cluster HTTP/1.0\r\nHost:minio\r\n\r\n' >&3 && grep -q '^HTTP/1.. 200' <&3
      interval: 2s
      retries: 60

volumes:
  varve:
  minio:
