# By default, the group has three fixed members, and needs no database.
spring:
  config.activate.on-profile: "!database"
  autoconfigure.exclude: org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration
reactor-raft:
  members: n1=localhost:7001,n2=localhost:7002,n3=localhost:7003
  data-dir: data/${reactor-raft.id}
server:
  port: ${port-of.${reactor-raft.id}}
port-of: { n1: 8081, n2: 8082, n3: 8083 }

---
# Any number of instances meet in the database that spring.datasource.url names.
spring:
  config.activate.on-profile: database
  application.name: hello-leadership
reactor-raft:
  discovery:
    database: true
    initialize-schema: always # Remove this line if a migration creates the table.
  listen: "127.0.0.1:0" # Remove this line if the instances run on several machines or in containers.
