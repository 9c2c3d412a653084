server:
  shutdown: graceful
# Failures of the group, and those of Spring, are answered with problem documents.
reactor-raft.web.problems: true
spring.webflux.problemdetails.enabled: true
management:
  endpoint:
    health:
      probes.enabled: true
      show-details: always
  endpoints.web.exposure.include: health,raft,raftjobs
---
# Three fixed members on one machine, each started with its id.
spring.config.activate.on-profile: "!discovery & !client"
reactor-raft:
  cluster-id: webflux-leadership
  members: n1=localhost:7001,n2=localhost:7002,n3=localhost:7003
  data-dir: data/${reactor-raft.id}
  tags:
    http: http://localhost:${server.port}
server:
  port: ${port-of.${reactor-raft.id}}
port-of: { n1: 8081, n2: 8082, n3: 8083 }
---
# Any number of instances that find each other by a DNS name, as in the folder deploy.
spring.config.activate.on-profile: discovery
reactor-raft:
  discovery:
    name: leadership-raft
    # The counter lasts as long as one instance does.
    state-may-be-lost: true
  ssl.bundle: members
# One file has the certificate that all instances share, and its key. The README shows how to make it.
members-file: file:/tls/members.pem
spring.ssl.bundle.pem.members:
  keystore:
    certificate: ${members-file}
    private-key: ${members-file}
  truststore.certificate: ${members-file}
---
# Any number of instances without a node, as clients of the servers that "raft-server demo" starts.
spring.config.activate.on-profile: client
reactor-raft:
  servers: 127.0.0.1:9001,127.0.0.1:9002,127.0.0.1:9003
  namespace: webflux-leadership
