<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %replace(%msg){'[\p{Cc}]', '?'}%n</pattern></encoder>
  </appender>
  <root level="${skein.log:-WARN}"><appender-ref ref="console"/></root>
</configuration>
