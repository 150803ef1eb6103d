<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.coordinator</groupId>
    <artifactId>coordinator-parent</artifactId>
    <version>1.3.0</version>
  </parent>

  <artifactId>coordinator-image</artifactId>
  <name>Coordinator: container image</name>
  <description>Container image with the installed archive, and tests of deploy/container and deploy/kubernetes.</description>

  <properties>
    <jib.skip>true</jib.skip>
  </properties>

  <dependencies>
    <!-- Only for the build order. -->
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-dist</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <!-- Reads the settings of the chart. -->
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-server</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- helm-java contains the same classes. -->
        <exclusion>
          <groupId>net.java.dev.jna</groupId>
          <artifactId>jna</artifactId>
        </exclusion>
        <!-- Netty's bill of materials gives these the scope runtime, so Jib would add them to the image once more. -->
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-tcnative-boringssl-static</artifactId>
        </exclusion>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>netty-transport-native-epoll</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.marcnuri.helm-java</groupId>
      <artifactId>helm-java</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-apps</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-networking</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-model-policy</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>certmanager-model</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>openshift-model-monitoring</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.coordinator</groupId>
      <artifactId>coordinator-test-support</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>net.java.dev.jna</groupId>
          <artifactId>jna</artifactId>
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
  </dependencies>

  <build>
    <plugins>
      <!-- target/jib-image.tar, for `docker load`, with -Pimage. Downloads the base image; -Djib.from.image=IMAGE chooses
           another one. Keep this plugin first: within a phase, plugins run in this order. -->
      <plugin>
        <groupId>com.google.cloud.tools</groupId>
        <artifactId>jib-maven-plugin</artifactId>
        <version>${jib-maven-plugin.version}</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>buildTar</goal>
            </goals>
          </execution>
        </executions>
        <!-- Keep deploy/container/Dockerfile alike. -->
        <configuration>
          <from>
            <image>eclipse-temurin:17-jre-noble</image>
          </from>
          <to>
            <image>coordinator</image>
            <tags>
              <tag>${project.version}</tag>
            </tags>
          </to>
          <extraDirectories>
            <paths>
              <!-- A layer of its own for the libraries, which change less often. -->
              <path>
                <from>target/files</from>
                <includes>
                  <include>opt/coordinator/lib/server/*.jar</include>
                </includes>
                <excludes>
                  <exclude>opt/coordinator/lib/server/coordinator-*.jar</exclude>
                </excludes>
              </path>
              <path>
                <from>target/files</from>
                <excludes>
                  <exclude>opt/coordinator/lib/server/[!c]*.jar</exclude>
                  <exclude>opt/coordinator/lib/server/commons-*.jar</exclude>
                </excludes>
              </path>
            </paths>
            <permissions>
              <permission>
                <file>/opt/coordinator/bin/*</file>
                <mode>755</mode>
              </permission>
              <permission>
                <!-- A new volume gets these permissions. -->
                <file>/var/lib/coordinator</file>
                <mode>777</mode>
              </permission>
            </permissions>
          </extraDirectories>
          <container>
            <entrypoint>
              <part>bash</part>
              <part>-p</part>
              <part>/opt/coordinator/deploy/container/entrypoint.sh</part>
            </entrypoint>
            <environment>
              <PATH>/opt/coordinator/bin:/opt/java/openjdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin</PATH>
              <HOME>/tmp</HOME>
              <COORDINATOR_NODE_DATA_DIR>/var/lib/coordinator</COORDINATOR_NODE_DATA_DIR>
              <COORDCTL_ENDPOINTS>unix:/tmp/api.sock</COORDCTL_ENDPOINTS>
            </environment>
            <user>10001:10001</user>
            <volumes>
              <volume>/var/lib/coordinator</volume>
            </volumes>
            <ports>
              <port>7400-7402</port>
            </ports>
            <creationTime>${project.build.outputTimestamp}</creationTime>
          </container>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>files</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${jib.skip}</skip>
              <executable>sh</executable>
              <arguments>
                <argument>-ec</argument>
                <argument>umask 022
                  rm -rf target/files
                  mkdir -p target/classes target/maven-archiver target/files/opt/coordinator target/files/etc/coordinator target/files/var/lib/coordinator
                  tar -xzf ../coordinator-dist/target/coordinator-${project.version}.tar.gz --strip-components 1 -C target/files/opt/coordinator
                  touch target/maven-archiver/pom.properties
                  cp ../deploy/container/coordinator.yaml target/files/etc/coordinator/</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>image</id>
      <properties>
        <jib.skip>false</jib.skip>
      </properties>
    </profile>
    <profile>
      <id>release</id>
      <properties>
        <jib.skip>false</jib.skip>
      </properties>
      <!-- Only for the build order: the files of a release include these libraries. -->
      <dependencies>
        <dependency>
          <groupId>dev.coordinator</groupId>
          <artifactId>coordinator-spring-boot-starter</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>provided</scope>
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
          <scope>provided</scope>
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
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <!-- ../target/release -->
                <id>release</id>
                <phase>package</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>${project.basedir}/../deploy/package/release</executable>
                  <arguments>
                    <argument>${project.version}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
