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
  <artifactId>skein-local-cluster</artifactId>
  <name>Skein :: local-cluster</name>

  <dependencies>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-core</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-proto</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-server</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-client</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-cli</artifactId></dependency>
    <!-- The deliberate defects that the drill can switch on. -->
    <dependency>
      <groupId>dev.skein</groupId>
      <artifactId>skein-replication</artifactId>
      <type>test-jar</type>
      <scope>runtime</scope>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency>
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
    </dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.skein</groupId>
      <artifactId>skein-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
