<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.reactorraft</groupId>
    <artifactId>reactor-raft-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>reactor-raft</artifactId>
  <name>Reactor Raft</name>
  <description>Raft for Project Reactor: the core, the runtime and the API</description>

  <properties>
    <maven.deploy.skip>false</maven.deploy.skip>
    <module.name>io.reactorraft</module.name>
    <!-- Its tests compute, each on one thread: two classes run at once, each in a JVM of its own. -->
    <forkCount>2</forkCount>
    <facts.directory>${project.build.directory}/generated-sources/facts</facts.directory>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.tools</groupId>
      <artifactId>blockhound</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-test</artifactId>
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
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <!-- Writes the version and the commit into BuildFacts. The build also works without Git. Since the repository is named,
             sources that lie within another clone do not get the commit of that clone. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>build-facts</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <exec executable="git" dir="${project.basedir}/.." failifexecutionfails="false" outputproperty="git.commit" errorproperty="git.error">
                  <arg line="--git-dir=.git describe --always --dirty --abbrev=8 --exclude=*"/>
                </exec>
                <property name="git.commit" value=""/>
                <copy todir="${project.build.directory}/antrun/facts" overwrite="true">
                  <fileset dir="src/main/java-templates"/>
                  <filterchain>
                    <expandproperties/>
                  </filterchain>
                </copy>
                <!-- An unchanged file keeps its time, or each build would compile the module again. -->
                <copy todir="${facts.directory}" overwrite="true">
                  <fileset dir="${project.build.directory}/antrun/facts">
                    <different targetdir="${facts.directory}"/>
                  </fileset>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${facts.directory}</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>light</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <message>reactor-raft depends on reactor-core, protobuf and slf4j-api alone, so that it clashes with nobody.</message>
                  <excludes>
                    <exclude>*:*:*:*:compile</exclude>
                    <exclude>*:*:*:*:runtime</exclude>
                  </excludes>
                  <includes>
                    <include>io.projectreactor:reactor-core</include>
                    <include>org.reactivestreams:reactive-streams</include>
                    <include>com.google.protobuf:protobuf-java</include>
                    <include>org.slf4j:slf4j-api</include>
                    <include>org.jspecify:jspecify</include>
                    <!-- Optional, so users do not get it. -->
                    <include>io.projectreactor.tools:blockhound</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Breaks the core in every small way and asks its own tests whether they notice; see server/docs/internals/simulation.md. -->
      <id>mutation</id>
      <properties>
        <!-- PIT takes Surefire's tags, and needs the core's simulations. -->
        <test.excludedGroups>campaign</test.excludedGroups>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.30.2</version>
            <configuration>
              <targetClasses>
                <param>io.reactorraft.core.*</param>
                <param>io.reactorraft.quorum.*</param>
              </targetClasses>
              <targetTests>
                <param>io.reactorraft.core.*</param>
                <param>io.reactorraft.quorum.*</param>
              </targetTests>
              <excludedClasses>
                <param>io.reactorraft.core.*Test*</param>
              </excludedClasses>
              <jvmArgs>
                <jvmArg>-Dcore.simulation.seeds=25</jvmArg>
                <jvmArg>-Dcore.lease.seeds=20</jvmArg>
              </jvmArgs>
              <outputFormats>
                <outputFormat>CSV</outputFormat>
                <outputFormat>HTML</outputFormat>
              </outputFormats>
              <timestampedReports>false</timestampedReports>
              <threads>1</threads>
            </configuration>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>1.2.3</version>
              </dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
