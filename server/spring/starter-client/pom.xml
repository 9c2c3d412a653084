<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-spring-boot-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>reactor-raft-spring-boot-starter-client</artifactId>
  <name>Reactor Raft: Spring Boot starter for a client</name>
  <description>The one dependency that gives a Spring Boot application leadership, locks and jobs from raft-server</description>

  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <module.name>io.reactorraft.spring.boot.starter.client</module.name>
    <empty.javadoc.phase>package</empty.javadoc.phase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-spring-boot-autoconfigure</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.reactorraft</groupId>
          <artifactId>reactor-raft-embedded</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-client</artifactId>
      <exclusions>
        <exclusion>
          <groupId>io.reactorraft</groupId>
          <artifactId>reactor-raft-coordination-marker</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
    </dependency>
  </dependencies>
</project>
