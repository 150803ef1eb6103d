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

  <artifactId>coordinator-host</artifactId>
  <name>Coordinator: hosts</name>
  <description>The commands of coordctl that supervise work on an application's host, and their guard.</description>

  <properties>
    <test.forks>${busy.forks}</test.forks>
    <!-- Whether to compile the guards of a release, for x86-64 and arm64, which needs zig. -->
    <guards.release>false</guards.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-command</artifactId>
    </dependency>
    <!-- For "coordctl agent", which accepts requests like a node. -->
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-gateway</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-inprocess</artifactId>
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
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-command</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-lease</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}/deploy/network</directory>
        <targetPath>dev/coordinator/host/guard</targetPath>
      </resource>
      <!-- For `coordctl install` on a host without the package. -->
      <resource>
        <directory>${maven.multiModuleProjectDirectory}/deploy/systemd</directory>
        <targetPath>dev/coordinator/host/install</targetPath>
        <includes>
          <include>coordctl-*</include>
        </includes>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}/deploy/needrestart</directory>
        <targetPath>dev/coordinator/host/install</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- The guard of `coordctl run` and `cron`. Without a C compiler, they use its shell stand-in. -->
            <id>guard</id>
            <phase>process-resources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${guard.skip}</skip>
              <executable>sh</executable>
              <arguments>
                <argument>${project.basedir}/src/main/c/build</argument>
                <argument>${project.build.outputDirectory}/dev/coordinator/host/guard</argument>
                <argument>${guards.release}</argument>
                <argument>${project.build.directory}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-helpers</id>
            <phase>package</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <properties>
        <guards.release>true</guards.release>
      </properties>
    </profile>
  </profiles>
</project>
