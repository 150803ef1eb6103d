<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{1} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Receivers fail thousands of times in random histories. -->
  <logger name="dev.coordinator.server.webhook" level="error"/>
  <root level="warn">
    <appender-ref ref="console"/>
  </root>
</configuration>
