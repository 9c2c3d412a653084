# After a change, "up" replaces all replicas at once, and the state is lost. The README shows how to keep it.
name: webflux-leadership
services:
  # Docker's DNS answers this name with the addresses of all running containers of the service.
  leadership-raft:
    build:
      context: ../target
      dockerfile: ../deploy/Containerfile
    environment:
      SPRING_PROFILES_ACTIVE: discovery
      # Keeps out another project that has a service of this name on a shared network.
      # A group that runs without a cluster id has the service's name as its id. Put that name here to keep its state.
      REACTOR_RAFT_CLUSTER_ID: ${COMPOSE_PROJECT_NAME}
    healthcheck:
      test:
        - CMD
        - bash
        - -c
        - exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /actuator/health/readiness HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | grep -q ' 200'
      interval: 5s
      timeout: 5s
      start_period: 3m
    deploy:
      replicas: 3
    ports:
      - "127.0.0.1::8080"
    secrets:
      - source: members
        target: /tls/members.pem
    restart: on-failure
    stop_grace_period: 70s
secrets:
  members:
    file: ../members.pem
