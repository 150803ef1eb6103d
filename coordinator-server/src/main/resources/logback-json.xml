<?xml version="1.0" encoding="UTF-8"?>
<!-- For machines. The message is complete, so its pattern and arguments are left out; times are milliseconds of UTC. -->
<included>
  <appender name="log" class="dev.coordinator.server.node.runtime.QueuedConsoleAppender">
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withContext>false</withContext>
      <withMessage>false</withMessage>
      <withFormattedMessage>true</withFormattedMessage>
      <withArguments>false</withArguments>
      <withNanoseconds>false</withNanoseconds>
    </encoder>
  </appender>
</included>
