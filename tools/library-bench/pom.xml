<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>
  <artifactId>quorate-library-bench</artifactId>
  <packaging>pom</packaging>
  <name>Quorate :: library bench</name>
  <description>Embedded clusters beside those of other libraries</description>

  <!-- A build of its own, so that nobody else needs these libraries. -->
  <modules>
    <module>../../testing/test-support</module>
    <module>../../core/bytes</module>
    <module>../../core/memory</module>
    <module>../../core/protocol</module>
    <module>../../core/wal</module>
    <module>../../core/net</module>
    <module>../../core/optimistic</module>
    <module>../../core/runtime</module>
    <module>driver</module>
    <module>quorate</module>
    <module>jraft</module>
    <module>ratis</module>
  </modules>

  <build>
    <plugins>
      <!-- Each library with its own dependencies: their versions of Netty do not go together. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>copy-dependencies</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- tools/library-bench/transactions/run needs more of Quorate. -->
    <profile>
      <id>transactions</id>
      <modules>
        <module>../../libraries/checker</module>
        <module>../../core/kv</module>
        <module>../../libraries/api</module>
        <module>../../service/backup</module>
        <module>../../service/zookeeper-import</module>
        <module>../../core/store</module>
        <module>../../core/transaction</module>
        <module>../../libraries/client</module>
        <module>../../service/flags</module>
        <module>../../service/grpc</module>
        <module>../../service/server</module>
        <module>../../service/zookeeper</module>
        <module>../../testing/testkit</module>
        <module>../../libraries/jta</module>
        <module>transactions</module>
      </modules>
    </profile>
  </profiles>
</project>
