<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>applications</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <description>Applications that PackagedClientIT builds against the packaged client, outside Skein's build.</description>

  <modules>
    <module>spring-boot-3</module>
    <module>other-versions</module>
  </modules>
</project>
