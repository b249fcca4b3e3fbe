# A Render blueprint for Coursegate and its database; docs/operations/container-platforms.md has the steps.
# It follows https://render.com/docs/blueprint-spec, but was not tried on Render itself.
services:
  - type: web
    name: coursegate
    runtime: docker
    plan: starter # 512 MB; a free instance sleeps, and unlocks no videos meanwhile
    region: frankfurt
    dockerfilePath: ./deploy/docker/Dockerfile
    dockerContext: .
    autoDeployTrigger: "off" # a migration cannot be undone
    healthCheckPath: /healthz
    maxShutdownDelaySeconds: 120 # as under systemd: the daemons finish the work that they have begun
    envVars:
      # A blueprint cannot select a build target, but Render passes each variable as a build argument.
      - key: FINAL_STAGE
        value: one-container
      - key: DATABASE_URL
        fromDatabase: {name: coursegate-db, property: connectionString} # not the pooler's address
      - key: AMQP_URL
        sync: false
      # Render generates each value once: 32 random bytes in base64.
      - key: SECRET_KEY
        generateValue: true
      - key: TOKEN_SECRET
        generateValue: true
      # Render's own proxies, and then Cloudflare in front of them (https://www.cloudflare.com/ips-v4).
      - key: TRUSTED_PROXIES
        value: >-
          127.0.0.1, 10.0.0.0/8,
          103.21.244.0/22, 103.22.200.0/22, 103.31.4.0/22, 104.16.0.0/13, 104.24.0.0/14, 108.162.192.0/18,
          131.0.72.0/22, 141.101.64.0/18, 162.158.0.0/15, 172.64.0.0/13, 173.245.48.0/20, 188.114.96.0/20,
          190.93.240.0/20, 197.234.240.0/22, 198.41.128.0/17

databases:
  - name: coursegate-db
    plan: basic-1gb
    region: frankfurt
    postgresMajorVersion: "18"
    diskSizeGB: 5
    ipAllowList: [] # no access from the internet
