<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-spring-boot-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../server/spring/pom.xml</relativePath>
  </parent>
  <artifactId>raft-job-campaigns</artifactId>
  <name>Reactor Raft: jobs in real processes</name>
  <description>Campaigns and a benchmark of jobs in Spring Boot applications that have Boot's defaults</description>

  <properties>
    <!-- The campaigns mostly wait for firings. -->
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-spring-boot-starter-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>raft-test-harness</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-testkit</artifactId>
    </dependency>

    <!-- Only so that the server is built first. The test starts its jar, and has none of its libraries on the class path. -->
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>raft-server</artifactId>
      <type>pom</type>
      <version>${project.version}</version>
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
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <!-- The test starts the executable jar, which is there only once its module was packaged. -->
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
