# A sync server with PostgreSQL: docker compose -f deploy/server/compose.yaml up --detach
# First create a key: docker compose -f deploy/server/compose.yaml run --rm server joinery keys create --tenant acme
# Set the database password in the variable POSTGRES_PASSWORD or in the file .env next to this one.

name: joinery

services:
  server:
    build:
      context: ../..
      dockerfile: deploy/server/Dockerfile
    environment:
      # The database has no certificate, and only this project's network reaches it.
      STORE: postgres://joinery@db/joinery?sslmode=disable
      PGPASSWORD: ${POSTGRES_PASSWORD:?is the password of the database}
      ALLOW_ORIGIN: ${ALLOW_ORIGIN:-}
    ports:
      # For a reverse proxy with TLS on this machine: see nginx.conf and Caddyfile.
      - 127.0.0.1:8080:8080
    depends_on:
      db:
        condition: service_healthy
    restart: unless-stopped
    # The server gives running requests 10 s to complete.
    stop_grace_period: 30s

  db:
    image: postgres:17
    environment:
      POSTGRES_USER: joinery
      POSTGRES_DB: joinery
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?is the password of the database}
    volumes:
      - database:/var/lib/postgresql/data
    healthcheck:
      # Over TCP, since the image already answers on its socket while it creates the database.
      test: [CMD, pg_isready, --host=localhost, --username=joinery]
      interval: 5s
    restart: unless-stopped

volumes:
  database:
