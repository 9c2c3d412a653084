<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n%ex</pattern>
    </encoder>
  </appender>
  <!-- Tests read what nodes say by LogLines; on the console, thousands of simulated ones would drown a failure. -->
  <logger name="io.reactorraft" level="INFO" additivity="false"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
