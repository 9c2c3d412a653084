<!-- The nodes' log would drown the results. Without any logger, each node that fails would write to the standard error. -->
<configuration>
  <root level="OFF"/>
</configuration>
