<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-spring-boot-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../server/spring/pom.xml</relativePath>
  </parent>
  <artifactId>raft-kubernetes-tests</artifactId>
  <name>Reactor Raft: the example under Kubernetes' controllers</name>
  <description>A campaign that rolls, scales and kills the pods of the WebFlux example</description>

  <dependencies>
    <dependency>
      <groupId>io.reactorraft</groupId>
      <artifactId>raft-example-webflux-leadership</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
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
          <!-- The example's jar is an executable jar of Spring Boot, whose classes a class path cannot reach. -->
          <additionalClasspathElements>
            <additionalClasspathElement>${project.basedir}/../examples/webflux-leadership/target/classes</additionalClasspathElement>
          </additionalClasspathElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
