<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>reactor-raft-spring-boot-parent</artifactId>
  <packaging>pom</packaging>
  <name>Reactor Raft: modules on Spring Boot</name>
  <description>The versions that the modules on Spring Boot are built with</description>

  <properties>
    <spring-boot.version>4.2.1</spring-boot.version>
    <shedlock.version>7.13.0</shedlock.version>
    <!-- The root POM names these itself, and would win over Spring Boot. So they are set to what Spring Boot has. -->
    <logback.version>1.6.8</logback.version>
    <flyway.version>12.11.0</flyway.version>
    <h2.version>2.5.252</h2.version>
    <r2dbc-pool.version>1.0.2.RELEASE</r2dbc-pool.version>
    <!-- Mockito adds to the boot class path. Java would warn of that in each JVM. -->
    <mockito.jvm.flags>-XX:-PrintWarnings</mockito.jvm.flags>
    <surefire.jvm.flags>${mockito.jvm.flags}</surefire.jvm.flags>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- As in an application: Spring Boot says which Reactor, Netty, Jackson and so on. -->
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
