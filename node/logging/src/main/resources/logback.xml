<!-- Standard output belongs to answers; the log goes to standard error. DOTKV_LOG sets the level: ERROR, WARN, INFO, DEBUG or TRACE. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.grpc" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <root level="${DOTKV_LOG:-INFO}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
