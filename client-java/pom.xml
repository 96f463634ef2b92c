<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.skein</groupId>
    <artifactId>skein-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>skein-client</artifactId>
  <name>Skein :: client-java</name>

  <dependencies>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-proto</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-core</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- For PEM files. Of the 9 MB of Bouncy Castle that it brings, only these need to be bundled, below org/bouncycastle:
         asn1/*, asn1/pkcs/PrivateKeyInfo*, asn1/sec/ECPrivateKey*, asn1/x509/AlgorithmIdentifier*,
         asn1/x509/SubjectPublicKeyInfo*, util/*, util/encoders/*, util/io/** -->
    <dependency><groupId>dev.skein</groupId><artifactId>skein-core</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
