name: webflux-leadership
services:
  # Docker's DNS answers this name with the addresses of all running containers of the service.
  leadership-raft:
    build:
      context: ../target
      dockerfile: ../deploy/Containerfile
    environment:
      SPRING_PROFILES_ACTIVE: discovery
    deploy:
      replicas: 3
    ports:
      - "127.0.0.1::8080"
    restart: on-failure
    stop_grace_period: 70s
