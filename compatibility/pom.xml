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
  <artifactId>skein-compatibility</artifactId>
  <name>Skein :: compatibility</name>

  <properties>
    <test.forks>2</test.forks>
    <buf.version>1.61.0</buf.version>
    <buf.platform>linux-x86_64</buf.platform>
    <commonmark.version>0.27.0</commonmark.version>
    <japicmp.version>0.24.2</japicmp.version>
  </properties>

  <dependencies>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-client</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-system-tests</artifactId></dependency>
    <dependency>
      <groupId>dev.skein</groupId>
      <artifactId>skein-benchmarks</artifactId>
      <version>${project.version}</version>
    </dependency>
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
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.github.siom79.japicmp</groupId>
        <artifactId>japicmp-maven-plugin</artifactId>
        <version>${japicmp.version}</version>
        <executions>
          <execution>
            <id>released-client</id>
            <phase>pre-integration-test</phase>
            <goals><goal>cmp</goal></goals>
            <configuration>
              <oldVersion><file><path>${project.basedir}/baselines/client.jar</path></file></oldVersion>
              <newVersion>
                <file><path>${project.basedir}/../client-java/target/skein-client-${project.version}.jar</path></file>
              </newVersion>
              <parameter>
                <excludes><exclude>dev.skein.client.internal</exclude></excludes>
                <onlyModified>true</onlyModified>
                <ignoreMissingOldVersion>false</ignoreMissingOldVersion>
                <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              </parameter>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>buf</id>
            <phase>package</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>build.buf</groupId>
                  <artifactId>buf</artifactId>
                  <version>${buf.version}</version>
                  <type>exe</type>
                  <classifier>${buf.platform}</classifier>
                  <destFileName>buf</destFileName>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- Without a configuration file, buf applies its strictest category, FILE. -->
            <id>released-protos</id>
            <phase>pre-integration-test</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <chmod file="${project.build.directory}/buf" perm="u+x"/>
                <exec executable="${project.build.directory}/buf" dir="${project.basedir}/.."
                      outputproperty="buf.findings" resultproperty="buf.status">
                  <arg line="breaking proto/src/main/proto --against compatibility/baselines/protos.binpb"/>
                </exec>
                <fail message="The protos break the last release:${line.separator}${buf.findings}">
                  <condition><isfailure code="${buf.status}"/></condition>
                </fail>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>linux-aarch_64</id>
      <activation><os><name>linux</name><arch>aarch64</arch></os></activation>
      <properties><buf.platform>linux-aarch_64</buf.platform></properties>
    </profile>
    <profile>
      <id>osx-x86_64</id>
      <activation><os><name>mac os x</name><arch>x86_64</arch></os></activation>
      <properties><buf.platform>osx-x86_64</buf.platform></properties>
    </profile>
    <profile>
      <id>osx-aarch_64</id>
      <activation><os><name>mac os x</name><arch>aarch64</arch></os></activation>
      <properties><buf.platform>osx-aarch_64</buf.platform></properties>
    </profile>
  </profiles>
</project>
