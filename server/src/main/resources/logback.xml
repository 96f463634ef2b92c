<!-- Console, one short line an event. -Dskein.log.level=DEBUG says more; -Dskein.log.raft.level=WARN the same for JRaft,
     which warns of much that heals by itself. Control characters are replaced, so that a client cannot forge a line. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level [%thread] %logger{20} - %replace(%msg){'[\p{Cc}\u2028-\u202e]', '?'}%n</pattern>
    </encoder>
  </appender>
  <logger name="com.alipay.sofa.jraft" level="${skein.log.raft.level:-ERROR}"/>
  <logger name="io.netty" level="WARN"/>
  <!-- It warns once for every closed connection whose client had stopped reading. -->
  <logger name="io.netty.handler.ssl.SslHandler" level="ERROR"/>
  <logger name="io.grpc" level="WARN"/>
  <!-- Its debug output has URLs and headers, which hold credentials. -->
  <logger name="org.asynchttpclient" level="WARN"/>
  <root level="${skein.log.level:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
