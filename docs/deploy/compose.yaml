# Untested: this file has not been run.
# One node on SQLite, published on loopback for the proxy in nginx.conf. See docs/operations/deployment.md.
name: attestry

services:
  attestry:
    build:
      context: ../..
      dockerfile: docs/deploy/Dockerfile
    environment:
      ATTESTRY_ORIGIN: log.example.com/work
      ATTESTRY_PUBLIC_URL: https://log.example.com
      ATTESTRY_TRUSTED_PROXY: "true"
      ATTESTRY_NO_NEW_LOG: "true"
      ATTESTRY_METRICS_LISTEN: 0.0.0.0:9464
    ports:
      - 127.0.0.1:8080:8080
      - 127.0.0.1:9464:9464
    volumes:
      - data:/var/lib/attestry
      - guard:/mnt/attestry-guard
    init: true
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    # Room for the service, the name model, and two document workers at their limit. Equal values turn swap off, which
    # would put decrypted files on disk.
    mem_limit: 6g
    memswap_limit: 6g
    ulimits:
      core: 0
    restart: unless-stopped
    stop_grace_period: 45s

volumes:
  data:
  # A directory on another disk, owned by user 10001.
  guard:
    driver_opts: { type: none, o: bind, device: /mnt/attestry-guard }
