<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <!-- Results go to standard output, so logs go to standard error. -->
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <root level="INFO">
    <appender-ref ref="stderr"/>
  </root>
  <!-- The server's own first line names the version. -->
  <logger name="io.reactorraft.RaftVersion" level="WARN"/>
  <!-- Clients that go away are everyday life, and every error that reaches a client is logged by us. -->
  <logger name="reactor.netty" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <!-- The log's library warns that it does not pin threads to cores, which nobody asked it to. -->
  <logger name="net.openhft" level="WARN"/>
  <logger name="net.openhft.affinity" level="ERROR"/>
</configuration>
