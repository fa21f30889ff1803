<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{yyyy-MM-dd HH:mm:ss} %p %t - %m%n</pattern></encoder>
  </appender>
  <logger name="RocketmqStore" level="INFO"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
