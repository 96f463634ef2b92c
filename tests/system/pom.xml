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
  <artifactId>skein-system-tests</artifactId>
  <name>Skein :: system-tests</name>

  <properties>
    <test.forks>3</test.forks>
    <slow.skip>true</slow.skip>
    <installation>${maven.multiModuleProjectDirectory}/dist/target/skein</installation>
    <class.archive>${project.build.directory}/node.jsa</class.archive>
  </properties>

  <dependencies>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-core</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-proto</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-server</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-client</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-backend</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-backup</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-cli</artifactId></dependency>
    <dependency><groupId>dev.skein</groupId><artifactId>skein-local-cluster</artifactId></dependency>
    <dependency>
      <groupId>dev.skein</groupId>
      <artifactId>skein-core</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>dev.skein</groupId>
      <artifactId>skein-server</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency>
      <groupId>dev.skein</groupId>
      <artifactId>skein-dist</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.github.centrifugal</groupId><artifactId>centrifuge-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <!-- The scripts run this jar with target/lib as the class path. -->
    <finalName>skein-system-tests</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- The tests start many JVMs, and a class data archive shortens each start. -->
            <id>class-data-archive</id>
            <phase>pre-integration-test</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <skip>${slow.skip}</skip>
              <target>
                <delete file="${class.archive}" quiet="true"/>
                <exec executable="bash" failonerror="true">
                  <env key="JAVA_HOME" value="${java.home}"/>
                  <env key="SKEIN_JAVA_OPTS" value="-XX:ArchiveClassesAtExit=${class.archive}"/>
                  <arg value="-c"/>
                  <arg value='coproc exec "$0" dev --port 0 --json; read -r ready &lt;&amp; "$COPROC"; kill $!; wait $!'/>
                  <arg value="${installation}/bin/skein"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <skein.server.classpath>${installation}/lib/*</skein.server.classpath>
            <skein.classes>${class.archive}</skein.classes>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default</id>
            <configuration><excludedGroups>fixed-rate</excludedGroups></configuration>
          </execution>
          <execution>
            <!-- These publish at a fixed rate however busy the machine is, so they get it for themselves. -->
            <id>fixed-rate</id>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
            <configuration>
              <skipITs>${slow.skip}</skipITs>
              <groups>fixed-rate &amp; (${test.tags})</groups>
              <forkCount>1</forkCount>
              <summaryFile>${project.build.directory}/failsafe-reports/fixed-rate-summary.xml</summaryFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path-of-the-scripts</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>slow</id>
      <properties>
        <slow.skip>false</slow.skip>
        <!-- Each of these tests runs several processes. -->
        <test.forks>2</test.forks>
        <!-- centrifuge-java has protobuf's lite messages, which need sun.misc.Unsafe. -->
        <test.unsafe>allow</test.unsafe>
      </properties>
    </profile>
  </profiles>
</project>
