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

  <artifactId>coordinator-system-tests</artifactId>
  <name>Coordinator: system tests</name>
  <description>Tests that start real nodes, clients and commands.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Most tests wait for nodes and leases. -->
    <forks>2</forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-lease</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-server</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-cli</artifactId>
      <type>test-jar</type>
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
      <artifactId>coordinator-host</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-test-support</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- Only so that it is built first: the long runs install its archive. -->
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-dist</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Only so that they are built first: the tests of applications use their jars. -->
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-spring-boot-starter</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-test</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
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
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>42.7.15</version>
      <scope>test</scope>
    </dependency>
    <!-- Only for axe.min.js, which checks the accessibility of the console. -->
    <dependency>
      <groupId>com.deque.html.axe-core</groupId>
      <artifactId>selenium</artifactId>
      <version>${axe.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${forks}</forkCount>
          <!-- The last classes are short, so that no fork is idle for long. -->
          <runOrder>alphabetical</runOrder>
          <!-- The optimizing compiler and G1 would take processor time from the nodes. -->
          <argLine>${test.jvm} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC</argLine>
        </configuration>
        <executions>
          <execution>
            <id>default</id>
            <configuration>
              <groups>(${integration.tags}) &amp; !alone</groups>
              <includes>
                <include>**/*IT.java</include>
              </includes>
            </configuration>
          </execution>
          <execution>
            <!-- Tests with this tag load the machine, or check how soon a cluster recovers. -->
            <id>alone</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <forkCount>1</forkCount>
              <summaryFile>${project.build.directory}/failsafe-reports/failsafe-summary-alone.xml</summaryFile>
              <groups>(${integration.tags}) &amp; alone</groups>
            </configuration>
          </execution>
          <execution>
            <id>long</id>
            <phase>${long.phase}</phase>
            <configuration>
              <systemPropertyVariables>
                <!-- Nodes and commands run from the installed archive, not from the source tree. -->
                <installed>true</installed>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
