<?xml version="1.0" encoding="UTF-8"?>
<!-- For people. Line breaks become " | ", in stack traces too, so that a name from outside can't forge an event. -->
<included>
  <appender name="log" class="dev.coordinator.server.node.runtime.QueuedConsoleAppender">
    <encoder>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", UTC} %-5level %logger{0} %replace(%replace(%msg%replace( %kvp){'^ $', ''}%replace( %ex){'^ $', ''}){'\s*[\r\n]+\s*', ' | '}){' \| $', ''}%n%nopex</pattern>
    </encoder>
  </appender>
</included>
