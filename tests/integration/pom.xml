<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raft-integration</artifactId>
  <name>Reactor Raft: integration tests</name>
  <description>Real processes, real files, real sockets</description>

  <properties>
    <surefire.jvm.flags>${chronicle.jvm.flags} ${blockhound.jvm.flags}</surefire.jvm.flags>
    <!-- Most tests wait for clusters most of the time. -->
    <forkCount>3</forkCount>
    <main.class>io.reactorraft.torture.TortureMain</main.class>
    <maven.jar.forceCreation>true</maven.jar.forceCreation>
    <reactive-streams-tck.version>1.0.4</reactive-streams-tck.version>
    <testng.version>7.3.0</testng.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-wal</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>raft-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-sql</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.reactivestreams</groupId>
      <artifactId>reactive-streams-tck</artifactId>
      <version>${reactive-streams-tck.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The TCK needs only its assertions. What it brings along might clash with the server's libraries. -->
      <groupId>org.testng</groupId>
      <artifactId>testng</artifactId>
      <version>${testng.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.tools</groupId>
      <artifactId>blockhound</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>raft-test-harness</artifactId>
    </dependency>
  </dependencies>

  <build>
    <finalName>torture</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <!-- The torture runs the example's own state machine. The example's jar is packed for Spring Boot, and cannot be a dependency. -->
            <id>default-compile</id>
            <configuration>
              <compileSourceRoots>
                <root>${project.build.sourceDirectory}</root>
                <root>${project.basedir}/../../server/examples/sqlite-accounts/src/main/java</root>
              </compileSourceRoots>
              <excludes>
                <exclude>**/AccountsApplication.java</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <!-- No test needs this jar, so a build that only tests may say -Dtools.jar.skip. -->
          <skip>${tools.jar.skip}</skip>
          <filters combine.children="append">
            <filter>
              <!-- The door to the log's hidden parts stands in its package, which is described there. -->
              <artifact>io.reactorraft:raft-integration</artifact>
              <excludes>
                <exclude>io/reactorraft/wal/package-info.class</exclude>
              </excludes>
            </filter>
          </filters>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <raft.server.jar>${project.basedir}/../../server/raft-server/target/raft-server.jar</raft.server.jar>
            <raft.class.archive>${test.classArchive}</raft.class.archive>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <!-- The tests start the executable jar, which is there only once its module was packaged. -->
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
