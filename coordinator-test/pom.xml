<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.coordinator</groupId>
    <artifactId>coordinator-parent</artifactId>
    <version>2.0.0</version>
  </parent>

  <artifactId>coordinator-test</artifactId>
  <name>Coordinator: test kit</name>
  <description>A cluster inside a unit test, whose clock the test controls.</description>

  <properties>
    <shaded>dev.coordinator.test.shaded</shaded>
    <maven.source.skip>false</maven.source.skip>
    <maven.javadoc.skip>false</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-client-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-test-support</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <optional>true</optional>
    </dependency>

    <!-- In the jar of the kit: the lease rules and the messages. -->
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-lease</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-proto</artifactId>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}/deploy/licences</directory>
        <targetPath>META-INF/licences</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>kit</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <minimizeJar>true</minimizeJar>
              <artifactSet>
                <includes>
                  <include>dev.coordinator:coordinator-lease</include>
                  <include>dev.coordinator:coordinator-proto</include>
                  <include>com.google.protobuf:protobuf-java</include>
                  <include>com.google.api.grpc:proto-google-common-protos</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>dev.coordinator.lease</pattern>
                  <shadedPattern>${shaded}.lease</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>dev.coordinator.v1</pattern>
                  <shadedPattern>${shaded}.v1</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>${shaded}.com.google</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <!-- Complete, because it finds some of its classes by name. -->
                  <artifact>com.google.protobuf:protobuf-java</artifact>
                  <includes>
                    <include>com/google/**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>com.google.api.grpc:*</artifact>
                  <excludes>
                    <exclude>META-INF/**</exclude>
                    <exclude>google/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>dev.coordinator:coordinator-proto</artifact>
                  <excludes>
                    <exclude>META-INF/**</exclude>
                    <exclude>dev/coordinator/protos.binpb</exclude>
                    <exclude>dev/coordinator/v1/*Grpc*</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/maven/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Automatic-Module-Name>dev.coordinator.test</Automatic-Module-Name>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>${maven.multiModuleProjectDirectory}/LICENSE</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
