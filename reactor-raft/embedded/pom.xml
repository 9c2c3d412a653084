<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>reactor-raft-embedded</artifactId>
  <name>Reactor Raft: embedded</name>
  <description>Everything a program needs to embed a member: core, transport and log</description>

  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <module.name>io.reactorraft.embedded</module.name>
    <empty.javadoc.phase>package</empty.javadoc.phase>
  </properties>

  <dependencies>
    <!-- Maven takes the nearest version, and ours should not lose to an old one deep in another library. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-rsocket</artifactId>
    </dependency>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>reactor-raft-wal</artifactId>
    </dependency>
  </dependencies>
</project>
