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
  <artifactId>skein-testkit</artifactId>
  <name>Skein :: testkit</name>
  <description>A JUnit 5 extension that runs real Skein nodes in an application's tests.</description>

  <dependencies>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-client</artifactId></dependency>
    <!-- The application chooses the version of JUnit. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- Nested in this jar with all its libraries, and never on the application's class path. -->
    <dependency><groupId>dev.skein</groupId><artifactId>skein-server</artifactId><scope>provided</scope></dependency>
    <dependency>
      <groupId>dev.skein</groupId>
      <artifactId>skein-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- Jars of earlier versions would stay beside the new ones. -->
            <id>remove-nested-server</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target><delete dir="${project.build.outputDirectory}/META-INF/skein-server" quiet="true"/></target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>nest-server</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <excludeArtifactIds>skein-client</excludeArtifactIds>
              <excludeClassifiers>tests</excludeClassifiers>
              <excludeGroupIds>org.junit,org.opentest4j,org.apiguardian</excludeGroupIds>
              <outputDirectory>${project.build.outputDirectory}/META-INF/skein-server</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <!-- The nested jars are compressed already. -->
            <compress>false</compress>
            <manifestEntries><Automatic-Module-Name>skein.testkit</Automatic-Module-Name></manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
