# Runs the three servers in containers, on the network of the host: docker compose up
services:
  hub: &server
    image: nats:2.15
    network_mode: host
    working_dir: /nats
    volumes: ["./:/conf:ro", "data:/nats/data"]
    command: ["-c", "/conf/hub.conf"]
  site-a:
    <<: *server
    command: ["-c", "/conf/site-a.conf"]
  site-b:
    <<: *server
    command: ["-c", "/conf/site-b.conf"]
volumes:
  data:
