<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of every module's tests: surefire and failsafe keep it in one file per test class. -->
<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{20} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.tidemark" level="INFO"/>
  <logger name="io.grpc.netty.shaded.io.grpc" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="OUT"/>
  </root>
</configuration>
