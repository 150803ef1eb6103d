<?xml version="1.0" encoding="UTF-8"?>
<!--
  The log of a node: one event, one line. Switched by the system properties log.format (text, json) and log.level (debug,
  info, warn), which the node sets from its configuration before it logs anything.

  It goes to standard output, warnings too: journald and container runtimes collect both streams, and one stream keeps
  the order of events. A running node writes it through LogQueue, so no thread waits for a full pipe.
-->
<configuration>
  <include resource="logback-${log.format:-text}.xml"/>

  <logger name="dev.coordinator" level="${log.level:-info}"/>

  <!-- Who did what. To a file of its own, if the settings name one: then log.audit is text or json, and log.audit_file the file. -->
  <logger name="dev.coordinator.audit" level="info"/>
  <include resource="logback-audit-${log.audit:-none}.xml" optional="true"/>

  <!-- Libraries log only problems. -->
  <logger name="com.alipay" level="error"/>
  <!-- These repeat themselves at every heartbeat while a node is down; the node says once that it lost it. -->
  <logger name="com.alipay.sofa.common.log" level="off"/>
  <logger name="com.alipay.sofa.jraft.core.Replicator" level="off"/>
  <logger name="com.alipay.sofa.jraft.core.ReplicatorGroupImpl" level="off"/>
  <logger name="com.alipay.sofa.jraft.rpc.impl.AbstractClientService" level="off"/>
  <logger name="io.grpc" level="warn"/>
  <!-- A client receives the errors of its frames. Logging them would let it fill the disk. -->
  <logger name="io.grpc.netty" level="error"/>
  <logger name="io.netty" level="warn"/>
  <logger name="org.rocksdb" level="warn"/>

  <root level="warn">
    <appender-ref ref="log"/>
  </root>
</configuration>
