<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-spring-boot-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../server/spring/pom.xml</relativePath>
  </parent>
  <artifactId>raft-examples</artifactId>
  <packaging>pom</packaging>
  <name>Reactor Raft: examples</name>
  <description>The examples have POMs that stand alone. These modules build their sources with our checks and our own tests.</description>

  <properties>
    <!-- Each module sets "example" to the name of its example. -->
    <example>none</example>
    <example.folder>${project.basedir}/../../../server/examples/${example}</example.folder>
    <!-- Only the tests need these flags. The application itself needs none. -->
    <surefire.jvm.flags>${blockhound.jvm.flags}</surefire.jvm.flags>

    <!-- The root POM names these itself, and would win over Spring Boot. So they are set to what Spring Boot has.
         "tests/consumers/run examples" fails if these modules pack other libraries than the examples' own POMs do. -->
    <sqlite-jdbc.version>3.53.4.0</sqlite-jdbc.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The examples' own parent. Once this build has fetched it, Maven can read their POMs offline. -->
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-parent</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <finalName>${example}</finalName>
    <sourceDirectory>${example.folder}/src/main/java</sourceDirectory>
    <resources>
      <resource>
        <directory>${example.folder}/src/main/resources</directory>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${example.folder}/src/test/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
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
            <example.folder>${example.folder}</example.folder>
            <example.jar>${project.build.directory}/${project.build.finalName}.jar</example.jar>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <!-- Some tests start the executable jar. -->
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
