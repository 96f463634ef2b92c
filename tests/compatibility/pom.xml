<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.skein</groupId>
    <artifactId>skein-parent</artifactId>
    <version>0.3.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>skein-compatibility</artifactId>
  <name>Skein :: compatibility</name>

  <properties>
    <test.forks>2</test.forks>
    <commonmark.version>0.33.0</commonmark.version>
  </properties>

  <dependencies>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-client</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-backend</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-backup</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-server</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-cli</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-core</artifactId><type>test-jar</type></dependency>
    <!-- ManualTest parses the manual and compiles its Java blocks. -->
    <dependency>
      <groupId>org.commonmark</groupId>
      <artifactId>commonmark</artifactId>
      <version>${commonmark.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.skein</groupId>
      <artifactId>skein-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>slow</id>
      <dependencies>
        <!-- Only orders the modules: the slow system tests need the machine for themselves. -->
        <dependency><groupId>dev.skein</groupId><artifactId>skein-system-tests</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
