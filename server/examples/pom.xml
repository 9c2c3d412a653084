<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-spring-boot-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../spring/pom.xml</relativePath>
  </parent>
  <artifactId>raft-examples</artifactId>
  <packaging>pom</packaging>
  <name>Reactor Raft: examples</name>
  <description>How the examples are packed and tested</description>

  <properties>
    <!-- For BlockHound, which adds methods to classes of the JDK. The application itself needs no flag. -->
    <surefire.jvm.flags>-XX:+AllowRedefinitionToAddDeleteMethods</surefire.jvm.flags>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- The executable jar takes the place of the plain one, and must not be packed again with what was in it. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
        <version>${spring-boot.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>repackage</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <example.jar>${project.build.directory}/${project.build.finalName}.jar</example.jar>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <!-- One test starts the executable jar. -->
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
