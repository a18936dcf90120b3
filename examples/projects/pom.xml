<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>com.example</groupId>
  <artifactId>projects</artifactId>
  <version>1.0</version>
  <packaging>pom</packaging>
  <name>Example projects</name>
  <description>Builds all example projects at once. None of them needs this file or another project.</description>
  <modules>
    <module>plain</module>
    <module>client</module>
    <module>spring-boot</module>
    <module>spring-boot-3</module>
    <module>transactions</module>
  </modules>
</project>
