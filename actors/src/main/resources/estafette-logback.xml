<configuration>
  <!-- Everything goes to the run's logs/ folder; people see errors only, on standard error. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="ESTAFETTE" class="ch.qos.logback.core.FileAppender">
    <file>${estafette.log:-${estafette.nowhere}}</file>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="org.estafette.actor.log.RedactingLayout">
        <pattern>%d{HH:mm:ss.SSS} %-5level %logger{24} %msg%n</pattern>
      </layout>
    </encoder>
  </appender>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="ch.qos.logback.classic.filter.ThresholdFilter">
      <level>${estafette.console:-ERROR}</level>
    </filter>
    <filter class="org.estafette.actor.log.ClosedTransportFilter"/>
    <filter class="org.estafette.actor.log.BindFailureFilter"/>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="org.estafette.actor.log.RedactingLayout">
        <pattern>%-5level %msg%n%nopex</pattern>
      </layout>
    </encoder>
  </appender>
  <appender name="CAUTION" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="org.estafette.actor.log.RedactingLayout">
        <!-- Logback trims a pattern, so the label is indented by its width. -->
        <pattern>%9(caution)   %msg%n</pattern>
      </layout>
    </encoder>
  </appender>
  <!-- What a user's script warns of is meant for that user. -->
  <logger name="org.estafette.script" level="WARN" additivity="false">
    <appender-ref ref="ESTAFETTE"/>
    <appender-ref ref="CAUTION"/>
  </logger>
  <logger name="org.nd4j" level="WARN"/>
  <!-- It reports every odd packet of any device in the network. -->
  <logger name="javax.jmdns" level="OFF"/>
  <!-- It would announce decisions that Estafette takes in its place. -->
  <logger name="akka.cluster.sbr" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="ESTAFETTE"/>
    <appender-ref ref="CONSOLE"/>
  </root>
</configuration>
