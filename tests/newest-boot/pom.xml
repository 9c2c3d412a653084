<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-spring-boot-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../server/spring/pom.xml</relativePath>
  </parent>
  <artifactId>raft-newest-boot</artifactId>
  <packaging>pom</packaging>
  <name>Reactor Raft: tests on the newest Spring Boot</name>
  <description>Runs the tests of the modules that are built with the oldest Spring Boot on the newest, against the jars of those modules.
    Only the profile "newest-boot" builds it</description>

  <modules>
    <module>autoconfigure</module>
    <module>kotlin</module>
    <module>starter-test</module>
  </modules>

  <properties>
    <!-- The profile switches both off for the modules that these need. -->
    <maven.test.skip>false</maven.test.skip>
    <maven.compiler.useIncrementalCompilation>true</maven.compiler.useIncrementalCompilation>
    <maven.install.skip>true</maven.install.skip>
    <!-- Absolute, so that a failure names its log from another working directory. -->
    <test.reports>${project.build.directory}/surefire-reports</test.reports>

    <!-- The root POM names these itself, and would win over Spring Boot. So they are set to what Spring Boot has. -->
    <flyway.version>12.11.0</flyway.version>
    <h2.version>2.5.252</h2.version>
    <jspecify.version>1.0.1</jspecify.version>
    <r2dbc-pool.version>1.0.2.RELEASE</r2dbc-pool.version>
  </properties>

  <build>
    <!-- Each module names the folder of the module whose tests it runs. -->
    <testSourceDirectory>${tested.module}/src/test/java</testSourceDirectory>
    <testResources>
      <testResource>
        <directory>${tested.module}/src/test/resources</directory>
      </testResource>
    </testResources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>newest-boot</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <excludes>
                    <exclude>org.springframework.boot:*:(,${spring-boot.version})</exclude>
                  </excludes>
                  <message>These tests must run on the newest Spring Boot alone.</message>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The sources are checked in their own module. They cannot avoid what only the newest Spring warns of, such as raw types. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <showWarnings>false</showWarnings>
          <compilerArgs combine.self="override"/>
          <annotationProcessorPaths combine.self="override"/>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Some tests read pages and sources by relative paths. -->
          <workingDirectory>${tested.module}</workingDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
