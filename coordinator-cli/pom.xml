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

  <artifactId>coordinator-cli</artifactId>
  <name>Coordinator: command line</name>
  <description>The commands of coordctl for operators and scripts, and the jar that contains all of coordctl.</description>

  <properties>
    <test.forks>${busy.forks}</test.forks>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-command</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-host</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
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
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <!-- Licences of the libraries in coordctl.jar. -->
      <resource>
        <directory>${maven.multiModuleProjectDirectory}/deploy/licences</directory>
        <targetPath>META-INF/licences</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- src/build has the tools that a build without tests needs too. No jar contains them. -->
            <id>default-compile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.basedir}/src/main/java</root>
                <root>${project.basedir}/src/build/java</root>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- coordctl looks for its guard beside its jar: target/guard-MACHINE -->
            <id>guards</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete includeemptydirs="true">
                  <fileset dir="target" includes="guard-*/**"/>
                </delete>
                <copy todir="target">
                  <fileset dir="../coordinator-host/target" includes="guard-*/**"/>
                </copy>
                <setpermissions mode="755" nonPosixMode="pass">
                  <dirset dir="target" includes="guard-*"/>
                  <fileset dir="target" includes="guard-*/*"/>
                </setpermissions>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <!-- Single jar that runs on any machine with Java: target/coordctl.jar -->
            <id>coordctl</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/coordctl.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>info.picocli:picocli</exclude>
                </excludes>
              </artifactSet>
              <extraJars>
                <extraJar>${project.build.directory}/picocli.jar</extraJar>
              </extraJars>
              <filters>
                <filter>
                  <!-- Only the part that certificates need, of nine megabytes. -->
                  <artifact>org.bouncycastle:bcprov-jdk18on</artifact>
                  <includes>
                    <include>org/bouncycastle/*</include>
                    <include>org/bouncycastle/asn1/**</include>
                    <include>org/bouncycastle/crypto/*</include>
                    <include>org/bouncycastle/internal/**</include>
                    <include>org/bouncycastle/jcajce/**</include>
                    <include>org/bouncycastle/util/**</include>
                  </includes>
                  <excludes>
                    <exclude>org/bouncycastle/jcajce/provider/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Without the classes for vehicles (OER), because every start reads the index of the jar. -->
                  <artifact>org.bouncycastle:bcutil-jdk18on</artifact>
                  <excludes>
                    <exclude>org/bouncycastle/oer/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Without the protocols for signed messages, time stamps, enrolment and vehicles. -->
                  <artifact>org.bouncycastle:bcpkix-jdk18on</artifact>
                  <excludes>
                    <exclude>%regex[org/bouncycastle/cms/(?!CMSException).*]</exclude>
                    <exclude>org/bouncycastle/mime/**</exclude>
                    <exclude>org/bouncycastle/dvcs/**</exclude>
                    <exclude>org/bouncycastle/tsp/**</exclude>
                    <exclude>org/bouncycastle/est/**</exclude>
                    <exclude>org/bouncycastle/its/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <!-- Without the protos of Google's products. -->
                  <artifact>com.google.api.grpc:proto-google-common-protos</artifact>
                  <includes>
                    <include>com/google/api/AnnotationsProto*</include>
                    <include>com/google/api/*Http*</include>
                    <include>com/google/rpc/*</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- Parts of Netty and Guava that neither program uses. -->
                    <exclude>%regex[io/netty/handler/(ipfilter|pcap|traffic|codec/(rtsp|serialization|socks|spdy))/.*]</exclude>
                    <exclude>%regex[io/netty/handler/codec/compression/(Bzip2|FastLz|Lz).*]</exclude>
                    <exclude>%regex[com/google/common/(eventbus|graph)/(?!SuccessorsFunction).*]</exclude>
                    <!-- The archive has these sources as files. -->
                    <exclude>google/**</exclude>
                    <!-- Metadata that is wrong in the combined jar. -->
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/DEPENDENCIES</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/versions/*/module-info.class</exclude>
                    <exclude>META-INF/versions/*/OSGI-INF/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>dev.coordinator.cli.Coordctl</mainClass>
                  <manifestEntries>
                    <Multi-Release>true</Multi-Release>
                    <!-- The agent needs the descriptor of a socket to ask which process has connected. -->
                    <Add-Exports>java.base/sun.nio.ch</Add-Exports>
                    <!-- Without it, Java warns about the calls of the C library. -->
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                    <Implementation-Title>coordctl</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>${maven.multiModuleProjectDirectory}/LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/io.netty.versions.properties</resource>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- List of the libraries in coordctl.jar: target/coordctl.classpath -->
            <id>classpath</id>
            <phase>package</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/coordctl.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>help</id>
            <phase>process-classes</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>false</skip>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-cp</argument>
                <classpath/>
                <argument>dev.coordinator.cli.HelpWriter</argument>
                <argument>${project.build.outputDirectory}</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <id>picocli</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-cp</argument>
                <classpath/>
                <argument>dev.coordinator.cli.PicocliUpgrader</argument>
                <argument>${project.build.directory}/picocli.jar</argument>
              </arguments>
            </configuration>
          </execution>
          <execution>
            <!-- Class data sharing archive, which halves the time of a start: target/coordctl-*.jsa -->
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${packages.skip}</skip>
              <executable>${maven.multiModuleProjectDirectory}/deploy/bin/coordctl</executable>
              <environmentVariables>
                <COORDCTL_ARCHIVE>make</COORDCTL_ARCHIVE>
                <COORDCTL_JAR>${project.build.directory}/coordctl.jar</COORDCTL_JAR>
                <JAVA_HOME>${java.home}</JAVA_HOME>
              </environmentVariables>
            </configuration>
          </execution>
          <execution>
            <!-- Manual pages: man target/man/coordctl.1 -->
            <id>manual</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${manual.skip}</skip>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-cp</argument>
                <argument>${project.build.directory}/coordctl.jar:${project.build.outputDirectory}</argument>
                <argument>dev.coordinator.cli.ManualPageWriter</argument>
                <argument>${project.build.directory}/man</argument>
                <argument>${project.version}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <excludes>
                <exclude>**/HelpWriter.class</exclude>
                <exclude>**/ManualPageWriter*.class</exclude>
                <exclude>**/PicocliUpgrader.class</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <id>test-helpers</id>
            <phase>package</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Dgolden=write: processes would overwrite each other's files. -->
    <profile>
      <id>write-golden-files</id>
      <activation>
        <property>
          <name>golden</name>
        </property>
      </activation>
      <properties>
        <test.forks>1</test.forks>
      </properties>
    </profile>
  </profiles>
</project>
