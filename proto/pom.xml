<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.skein</groupId>
    <artifactId>skein-parent</artifactId>
    <version>0.3.0</version>
  </parent>
  <artifactId>skein-proto</artifactId>
  <name>Skein :: proto</name>

  <properties>
    <buf.version>1.61.0</buf.version>
    <buf.platform>linux-x86_64</buf.platform>
  </properties>

  <dependencies>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId></dependency>
    <!-- For ReceiveWindow and SocketBytes. Programs that use only the stubs choose their own transport. -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId><optional>true</optional></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-engine</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <!-- On the generated messages, the first check takes a tenth of the compiler's time, and the second warns. -->
        <configuration>
          <compilerArgs combine.children="append"><arg>-Xlint:-overloads,-fallthrough</arg></compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <protoc>${protobuf.version}</protoc>
          <plugins>
            <plugin kind="binary-maven">
              <groupId>io.grpc</groupId>
              <artifactId>protoc-gen-grpc-java</artifactId>
              <version>${grpc.version}</version>
              <options>@generated=omit</options>
            </plugin>
          </plugins>
        </configuration>
        <executions>
          <execution><goals><goal>generate</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>buf</id>
            <phase>pre-integration-test</phase>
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
            <phase>integration-test</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <chmod file="${project.build.directory}/buf" perm="u+x"/>
                <exec executable="${project.build.directory}/buf" dir="${project.basedir}/.."
                      outputproperty="buf.findings" resultproperty="buf.status">
                  <arg line="breaking proto/src/main/proto --against tests/compatibility/baselines/protos.binpb"/>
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
