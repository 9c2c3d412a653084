<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>raft-examples</artifactId>
    <version>${revision}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>raft-example-webflux-leadership</artifactId>
  <name>Reactor Raft: example, leadership in a WebFlux application</name>
  <description>Builds server/examples/webflux-leadership, and adds our own tests</description>

  <properties>
    <example>webflux-leadership</example>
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
      <artifactId>spring-boot-starter-webflux</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.tools</groupId>
      <artifactId>blockhound</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>raft-test-harness</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Our subclasses run these tests, with BlockHound. -->
          <excludes>
            <exclude>JobAndLockTest</exclude>
            <exclude>LeadershipControllerTest</exclude>
          </excludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
