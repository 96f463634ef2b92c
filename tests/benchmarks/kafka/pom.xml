<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- Not a module of the build: the brokers that scripts/bench compares with, with their own versions of everything.
       scripts/bench copies them to tests/benchmarks/target/kafka when it needs them. -->
  <groupId>dev.skein</groupId>
  <artifactId>skein-benchmarks-kafka</artifactId>
  <version>0.3.0</version>
  <packaging>pom</packaging>
  <name>Skein :: benchmarks :: Kafka brokers</name>

  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.4.0</version></dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/../target/kafka-pom</directory>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <includeScope>runtime</includeScope>
          <outputDirectory>${project.basedir}/../target/kafka</outputDirectory>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
