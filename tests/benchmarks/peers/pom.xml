<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>raft-benchmark-peers</artifactId>
  <name>Reactor Raft: other systems for the benchmarks</name>
  <description>What "benchmarks.jar compare" measures beside Reactor Raft. Only the profile "peers" builds it</description>

  <properties>
    <main.class>io.reactorraft.benchmarks.load.ContenderMain</main.class>
    <!-- Packing all the other systems takes long, and no test needs them. -->
    <peers.jar.skip>false</peers.jar.skip>
    <maven.jar.forceCreation>true</maven.jar.forceCreation>
    <!-- The other systems get the libraries that they were built for, and these do not converge. -->
    <netty.version>4.1.118.Final</netty.version>
    <protobuf.version>3.25.5</protobuf.version>
    <enforcer.skip>true</enforcer.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>raft-benchmarks</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The contender of Reactor Raft on RocksDB takes the library from benchmarks.jar. -->
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-wal</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>raft-test-harness</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jgroups</groupId>
      <artifactId>jgroups-raft</artifactId>
      <version>1.1.4.Final</version>
    </dependency>
    <dependency>
      <groupId>io.microraft</groupId>
      <artifactId>microraft</artifactId>
      <version>0.7</version>
      <exclusions>
        <!-- A build plugin. It brings JUnit 3, on which the test run would fail. -->
        <exclusion>
          <groupId>net.ju-n.maven.plugins</groupId>
          <artifactId>checksum-maven-plugin</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.microraft</groupId>
      <artifactId>microraft-store-sqlite</artifactId>
      <version>0.7</version>
      <exclusions>
        <!-- A build plugin. It brings JUnit 3, on which the test run would fail. -->
        <exclusion>
          <groupId>net.ju-n.maven.plugins</groupId>
          <artifactId>checksum-maven-plugin</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <version>1.4.1</version>
      <exclusions>
        <exclusion>
          <groupId>org.openjdk.jmh</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>0.8.7</version>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
      <version>5.9.0</version>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <version>3.9.3</version>
      <exclusions>
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- A ZooKeeper server needs these two, and does not bring them. -->
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
      <version>4.1.12.1</version>
    </dependency>
    <dependency>
      <groupId>org.xerial.snappy</groupId>
      <artifactId>snappy-java</artifactId>
      <version>1.1.10.5</version>
    </dependency>
    <!-- This version has its CP subsystem under Apache-2.0. HazelcastLocks switches its phoning home off. -->
    <dependency>
      <groupId>com.hazelcast</groupId>
      <artifactId>hazelcast</artifactId>
      <version>5.3.8</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-jdbc</artifactId>
      <version>7.2.0</version>
    </dependency>
    <dependency>
      <groupId>com.zaxxer</groupId>
      <artifactId>HikariCP</artifactId>
      <version>7.1.0</version>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>42.7.15</version>
    </dependency>
  </dependencies>

  <build>
    <finalName>peers</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <!-- The other systems' classes have annotations that their POMs do not bring. -->
            <arg>-Xlint:-classfile</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <skip>${peers.jar.skip}</skip>
          <filters combine.children="append">
            <filter>
              <artifact>io.reactorraft:raft-benchmarks</artifact>
              <includes>
                <include>io/reactorraft/benchmarks/load/**</include>
                <include>logback.xml</include>
              </includes>
            </filter>
            <filter>
              <!-- Many of these jars have such files, and nothing reads them here: no Maven, no protoc, no Spring context. -->
              <artifact>*:*</artifact>
              <excludes>
                <exclude>META-INF/maven/**</exclude>
                <exclude>META-INF/plexus/components.xml</exclude>
                <exclude>META-INF/spring.factories</exclude>
                <exclude>META-INF/spring.handlers</exclude>
                <exclude>META-INF/spring.schemas</exclude>
                <exclude>META-INF/spring.tooling</exclude>
                <exclude>META-INF/spring/aot.factories</exclude>
                <exclude>rpc.proto</exclude>
              </excludes>
            </filter>
            <filter>
              <!-- netty-codec-base, which comes in from Netty 4.2, has the same classes. -->
              <artifact>io.netty:netty-codec</artifact>
              <excludes>
                <exclude>io/netty/handler/codec/*.class</exclude>
                <exclude>io/netty/handler/codec/base64/*.class</exclude>
                <exclude>io/netty/handler/codec/bytes/*.class</exclude>
                <exclude>io/netty/handler/codec/json/*.class</exclude>
                <exclude>io/netty/handler/codec/serialization/*.class</exclude>
                <exclude>io/netty/handler/codec/string/*.class</exclude>
              </excludes>
            </filter>
          </filters>
          <!-- Several jars have licence texts under these names, and each text is kept. -->
          <transformers combine.children="append">
            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
              <resource>LICENSE</resource>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
              <resource>META-INF/DEPENDENCIES</resource>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
              <resource>META-INF/FastDoubleParser-LICENSE</resource>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
              <resource>META-INF/license/LICENSE.aix-netbsd.txt</resource>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
              <resource>META-INF/license/LICENSE.boringssl.txt</resource>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
              <resource>META-INF/license/LICENSE.mvn-wrapper.txt</resource>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
              <resource>META-INF/license/LICENSE.tomcat-native.txt</resource>
            </transformer>
          </transformers>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
