<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <!--
    A part closes a group's way back, so a group with fixed members gets the coordination's part only if the application asks for it. The
    starters bring the library without this marker. So the marker is there exactly if the application declares the library itself.
  -->
  <artifactId>reactor-raft-coordination-marker</artifactId>
  <name>Reactor Raft: coordination marker</name>
  <description>Tells the Spring Boot starter that the application depends on reactor-raft-coordination itself</description>

  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <module.name>io.reactorraft.coordination.marker</module.name>
    <empty.javadoc.phase>package</empty.javadoc.phase>
  </properties>
</project>
