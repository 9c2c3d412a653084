reactor-raft:
  members: n1=localhost:7001,n2=localhost:7002,n3=localhost:7003
  data-dir: data/${reactor-raft.id}
  web.problems: true
server:
  port: ${port-of.${reactor-raft.id}}
port-of: { n1: 8081, n2: 8082, n3: 8083 }
