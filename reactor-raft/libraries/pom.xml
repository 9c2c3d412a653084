<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>reactor-raft-libraries-parent</artifactId>
  <packaging>pom</packaging>
  <name>Reactor Raft: libraries</name>
  <description>The versions that the modules for other people's programs are built with</description>

  <properties>
    <!-- Generated code that is compiled against Protobuf 4 does not run on 3.25. Users still get 4, from reactor-raft-protobuf. -->
    <protobuf.version>${protoc.version}</protobuf.version>
  </properties>

  <profiles>
    <profile>
      <!-- Gradle takes the highest version that anybody asks for. So a library asks for the oldest that it supports, which are those
           of Spring Boot 3.5.5, the first for Java 25. With -Dnewest the libraries are tested with the versions of raft-server. -->
      <id>oldest</id>
      <activation>
        <property>
          <name>!newest</name>
        </property>
      </activation>
      <properties>
        <reactor-bom.version>2024.0.9</reactor-bom.version>
        <netty.version>4.1.124.Final</netty.version>
        <slf4j.version>2.0.17</slf4j.version>
        <logback.version>1.5.18</logback.version>
        <jackson.version>2.19.2</jackson.version>
        <micrometer.version>1.15.3</micrometer.version>
      </properties>
    </profile>
  </profiles>
</project>
