<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>raft-examples</artifactId>
    <version>${revision}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>raft-example-sqlite-accounts</artifactId>
  <name>Reactor Raft: example, accounts in SQLite</name>
  <description>Builds server/examples/sqlite-accounts, and adds our own tests</description>

  <properties>
    <example>sqlite-accounts</example>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webflux</artifactId>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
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
      <groupId>io.reactorraft</groupId>
      <artifactId>raft-test-harness</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
