<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.coordinator</groupId>
    <artifactId>coordinator-parent</artifactId>
    <version>1.0.0</version>
  </parent>

  <artifactId>coordinator-system-tests</artifactId>
  <name>Coordinator: system tests</name>
  <description>Tests that start real nodes, clients and commands.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Most tests wait for nodes and leases. -->
    <forks>2</forks>
    <alone.skip>false</alone.skip>
    <skipTests>false</skipTests>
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
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>42.7.14</version>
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
              <excludes>
                <exclude>**/*$*</exclude>
                <exclude>**/hostile/*IT.java</exclude>
                <exclude>**/faults/*IT.java</exclude>
                <exclude>**/MembershipIT.java</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <!-- These load the machine, or check how soon a cluster recovers. -->
            <id>alone</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <forkCount>1</forkCount>
              <skipTests>${skipTests}</skipTests>
              <skip>${alone.skip}</skip>
              <summaryFile>${project.build.directory}/failsafe-reports/failsafe-summary-alone.xml</summaryFile>
              <includes>
                <include>**/hostile/*IT.java</include>
                <include>**/faults/*IT.java</include>
                <include>**/MembershipIT.java</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- With -Dit.test, the second execution would run the same tests again. -->
    <profile>
      <id>chosen-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <alone.skip>true</alone.skip>
      </properties>
    </profile>

    <!-- -Dnewest.java=JAVA_HOME: runs the launch scripts, TLS and a failover once more, on that Java. -->
    <profile>
      <id>newest-java</id>
      <activation>
        <property>
          <name>newest.java</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <id>newest-java</id>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
                <configuration>
                  <jvm>${newest.java}/bin/java</jvm>
                  <reportNameSuffix>newest-java</reportNameSuffix>
                  <summaryFile>${project.build.directory}/failsafe-reports/failsafe-summary-newest-java.xml</summaryFile>
                  <includes>
                    <include>**/LaunchScriptIT.java</include>
                    <include>**/TlsIT.java</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -B verify -DskipTests -Pfigures: measures a cluster of three processes, prints lines that begin with FIGURE. -->
    <profile>
      <id>figures</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/Figures.java</include>
                <include>**/WaitingFigures.java</include>
                <include>**/NotificationFigures.java</include>
                <include>**/ElectionFigures.java</include>
                <include>**/SicknessFigures.java</include>
              </includes>
              <!-- This process generates the load on the same processors as the nodes. In its first seconds, the
                   optimizing compiler would occupy one of them. -->
              <argLine>${test.jvm} -XX:TieredStopAtLevel=1</argLine>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -B verify -DskipTests -Pfaults -pl coordinator-system-tests -am: seeded runs with faults, for three hours;
         prints lines that begin with FAULTS. Its options: docs/operate/reliability.md. -->
    <profile>
      <id>faults</id>
      <properties>
        <alone.skip>true</alone.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/FaultCampaign.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -B verify -DskipTests -Pconsole -pl coordinator-system-tests -am: measures the first paint of the console
         with 100,000 pools; prints lines that begin with FIGURE. -->
    <profile>
      <id>console</id>
      <properties>
        <alone.skip>true</alone.skip>
        <console.run>ConsoleFigures</console.run>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/${console.run}.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -B verify -DskipTests -Phostile -Dhostile.minutes=10 -pl coordinator-system-tests -am: hostile traffic next to good
         check-ins; prints lines that begin with HOSTILE. -->
    <profile>
      <id>hostile</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/HostileTraffic.java</include>
              </includes>
              <!-- As for the figures: this process generates the load. -->
              <argLine>${test.jvm} -XX:TieredStopAtLevel=1</argLine>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -B verify -DskipTests -Pmembership -Dmembership.rounds=50 -pl coordinator-system-tests -am: nodes leave and join a cluster of
         five under load, while the leader changes constantly. -->
    <profile>
      <id>membership</id>
      <properties>
        <alone.skip>true</alone.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/MembershipIT.java</include>
              </includes>
            </configuration>
            <executions>
              <execution>
                <id>default</id>
                <configuration>
                  <excludes combine.self="override">
                    <exclude>**/*$*</exclude>
                  </excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -B verify -DskipTests -Pjobs -pl coordinator-system-tests -am: a scheduled job through 200 faults, in about seven
         minutes; prints a line that begins with JOBS. -Dseed=N chooses other faults. -->
    <profile>
      <id>jobs</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/JobFaultsIT.java</include>
              </includes>
              <systemPropertyVariables>
                <jobs.faults>200</jobs.faults>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- .ci/upgrade: upgrades a cluster from an earlier release and back. -->
    <profile>
      <id>upgrade</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/UpgradeRun.java</include>
              </includes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -B verify -DskipTests -Ppeers -pl coordinator-system-tests -am: compares check-ins with etcd, which must be
         in PATH, and with plain gRPC; prints lines that begin with PEERS. -->
    <profile>
      <id>peers</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/PeerFigures.java</include>
              </includes>
              <argLine>${test.jvm}</argLine>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -B verify -DskipTests -Psite -pl coordinator-system-tests -am: instances with a TLS connection each, beside
         etcd 3.5, which must be in PATH; needs a quarter of an hour and 10,000 file descriptors; prints lines that begin
         with SITE. -->
    <profile>
      <id>site</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/SiteFigures.java</include>
              </includes>
              <!-- As for the figures: this process generates the load. -->
              <argLine>${test.jvm} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms2g -Xmx2g</argLine>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- mvn -B verify -DskipTests -Pscale -pl coordinator-system-tests -am: measures clusters with 1,000 to 1,000,000
         instances in a quarter of an hour; prints lines that begin with SCALE. -Dscale.pools=334,33334 chooses other
         sizes, in pools of three. -->
    <profile>
      <id>scale</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <skipTests>false</skipTests>
              <forkCount>1</forkCount>
              <includes>
                <include>**/ScaleFigures.java</include>
              </includes>
              <argLine>${test.jvm} -Xmx2g -XX:TieredStopAtLevel=1</argLine>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
