<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.skein</groupId>
  <artifactId>skein-parent</artifactId>
  <version>0.3.0</version>
  <packaging>pom</packaging>
  <name>Skein</name>
  <description>Multi-region replicated messaging: one order per channel, everywhere, through the loss of a region.</description>

  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <modules>
    <module>proto</module>
    <module>core</module>
    <module>jraft-queues</module>
    <module>replication</module>
    <module>region-router</module>
    <module>server</module>
    <module>client-java</module>
    <module>tools/backend</module>
    <module>tools/backup</module>
    <module>tools/cli</module>
    <module>tools/local-cluster</module>
    <module>dist</module>
    <module>tests/benchmarks</module>
    <module>tools/testkit</module>
    <module>examples/spring-boot</module>
    <module>tests/compatibility</module>
    <!-- Last, because it checks the classes of the four modules above. -->
    <module>tests/system</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <jraft.version>1.4.1</jraft.version>
    <protobuf.version>4.37.1</protobuf.version>
    <grpc.version>1.86.0</grpc.version>
    <!-- The newest patch of the release line that grpc-netty is built on. -->
    <netty.version>4.2.22.Final</netty.version>
    <!-- It must not need a newer Netty. -->
    <async-http-client.version>3.0.15</async-http-client.version>
    <common-protos.version>2.85.0</common-protos.version>
    <guava.version>33.8.0-jre</guava.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <zstd.version>1.6.0-3</zstd.version>
    <metrics.version>4.2.40</metrics.version>
    <prometheus.version>1.10.0</prometheus.version>
    <opentelemetry.version>1.68.0</opentelemetry.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jackson.version>3.3.1</jackson.version>
    <!-- Shaded: brings nothing with it as long as Tink isn't asked for; Ed25519 is the JDK's. -->
    <nimbus-jose.version>10.11.2</nimbus-jose.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jspecify.version>1.0.1</jspecify.version>
    <kafka.version>4.4.0</kafka.version>
    <jnats.version>2.27.0</jnats.version>
    <postgresql.version>42.7.15</postgresql.version>
    <jmh.version>1.37</jmh.version>
    <junit.version>6.1.3</junit.version>
    <archunit.version>1.5.1</archunit.version>
    <!-- From 1.10 on, it writes unrelated text to the test output. -->
    <jqwik.version>1.9.3</jqwik.version>
    <jazzer.version>0.30.0</jazzer.version>
    <!-- A published client that the edge is tested with; those for JavaScript are in tests/system/src/test/resources/sdk. -->
    <centrifuge-java.version>0.4.1</centrifuge-java.version>
    <!-- The reference verifier that webhook signatures are tested with. -->
    <standardwebhooks.version>1.3.0</standardwebhooks.version>

    <surefire.version>3.7.0</surefire.version>
    <protobuf-plugin.version>5.1.14</protobuf-plugin.version>
    <spotless.version>3.12.0</spotless.version>
    <palantir.version>2.103.0</palantir.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <lint.skip>false</lint.skip>
    <!-- By itself, -DskipTests would skip only the unit tests. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- Most tests run much code a few times each, so the optimizing compiler costs more than it saves. Without it the
         code cache defaults to 48 MiB, which the tests of one module can fill. -->
    <it.compiler>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</it.compiler>
    <test.compiler>${it.compiler}</test.compiler>
    <test.pages/>
    <test.unsafe>deny</test.unsafe>
    <!-- Each test class logs to CLASS-output.txt in the directory of its report. FailureLogListener names the file. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <test.jvmArgs>
      -Xmx512m -XX:+UseSerialGC -XX:MetaspaceSize=128m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
      -XX:+UseCompactObjectHeaders --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=${test.unsafe}
      -Djava.awt.headless=true -Dio.netty.jfr.enabled=false -Dskein.test.fork=${surefire.forkNumber}
      -Dskein.sim.times=${skein.sim.times} -Dskein.version=${project.version} ${test.pages}
    </test.jvmArgs>
    <!-- The profile `slow` runs the tests with that tag, and ten times as many schedules of the simulations. -->
    <test.tags>!slow</test.tags>
    <skein.sim.times>0.05</skein.sim.times>
    <!-- Test classes at a time; two where they wait more than they work. -->
    <test.forks>1</test.forks>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-core</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-core</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency>
        <groupId>dev.skein</groupId>
        <artifactId>skein-jraft-queues</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-replication</artifactId><version>${project.version}</version></dependency>
      <dependency>
        <groupId>dev.skein</groupId>
        <artifactId>skein-replication</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-region-router</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-backend</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-cli</artifactId><version>${project.version}</version></dependency>
      <dependency>
        <groupId>dev.skein</groupId>
        <artifactId>skein-local-cluster</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency><groupId>dev.skein</groupId><artifactId>skein-system-tests</artifactId><version>${project.version}</version></dependency>

      <dependency>
        <groupId>com.alipay.sofa</groupId>
        <artifactId>jraft-core</artifactId>
        <version>${jraft.version}</version>
        <exclusions>
          <!-- The transport and the log are ours; these jars would only bring Bolt, Hessian and a second RocksDB. -->
          <!-- jraft-queues replaces the Disruptor, which needs a thread for each queue. -->
          <exclusion><groupId>com.lmax</groupId><artifactId>disruptor</artifactId></exclusion>
          <exclusion><groupId>com.alipay.sofa</groupId><artifactId>bolt</artifactId></exclusion>
          <exclusion><groupId>com.alipay.sofa</groupId><artifactId>hessian</artifactId></exclusion>
          <exclusion><groupId>com.alipay.sofa.common</groupId><artifactId>sofa-common-tools</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>netty-all</artifactId></exclusion>
          <exclusion><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></exclusion>
          <exclusion><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId></exclusion>
          <exclusion><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.asynchttpclient</groupId>
        <artifactId>async-http-client</artifactId>
        <version>${async-http-client.version}</version>
        <exclusions>
          <!-- The JDK resolves names. -->
          <exclusion><groupId>io.netty</groupId><artifactId>netty-resolver-dns</artifactId></exclusion>
          <exclusion><groupId>org.jetbrains</groupId><artifactId>annotations</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.google.api.grpc</groupId>
        <artifactId>proto-google-common-protos</artifactId>
        <version>${common-protos.version}</version>
      </dependency>
      <!-- grpc-services asks for the jre flavour, everything else of grpc for android's: one version, the larger one. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${error-prone.version}</version>
      </dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-bom</artifactId>
        <version>${metrics.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency>
        <groupId>tools.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>2.22.0</version></dependency>
      <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>3.22.0</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus-jose.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-engine</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>net.jqwik</groupId><artifactId>jqwik-api</artifactId><version>${jqwik.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>${jazzer.version}</version></dependency>

      <dependency>
        <groupId>com.standardwebhooks</groupId>
        <artifactId>standardwebhooks</artifactId>
        <version>${standardwebhooks.version}</version>
      </dependency>
      <!-- A client of the edge in tests. -->
      <dependency>
        <groupId>io.github.centrifugal</groupId>
        <artifactId>centrifuge-java</artifactId>
        <version>${centrifuge-java.version}</version>
        <exclusions>
          <!-- protobuf-java has all of its classes. -->
          <exclusion><groupId>com.google.protobuf</groupId><artifactId>protobuf-javalite</artifactId></exclusion>
        </exclusions>
      </dependency>

      <!-- Clients of the systems that benchmarks compare with. -->
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>${kafka.version}</version>
        <exclusions>
          <!-- Compression is not measured. -->
          <exclusion><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></exclusion>
          <exclusion><groupId>org.lz4</groupId><artifactId>lz4-java</artifactId></exclusion>
          <exclusion><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.nats</groupId>
        <artifactId>jnats</artifactId>
        <version>${jnats.version}</version>
        <exclusions>
          <!-- An older copy of the classes in bcprov-jdk18on. -->
          <exclusion><groupId>org.bouncycastle</groupId><artifactId>bcprov-lts8on</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <executions>
            <execution>
              <goals><goal>jar</goal></goals>
              <configuration>
                <excludePackageNames>*.internal:*.internal.*</excludePackageNames>
                <doclint>all,-missing</doclint>
                <detectOfflineLinks>false</detectOfflineLinks>
                <legacyMode>true</legacyMode>
                <quiet>true</quiet>
                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-site-plugin</artifactId><version>3.22.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-classfile,-options,-try</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>${test.jvmArgs} ${test.compiler}</argLine>
            <groups>${test.tags}</groups>
            <forkCount>${test.forks}</forkCount>
            <trimStackTrace>false</trimStackTrace>
            <!-- Unit tests print one total per module. Integration tests take longer, and print each class. -->
            <statelessTestsetInfoReporter><disable>true</disable></statelessTestsetInfoReporter>
            <excludes>
              <exclude>**/*SystemTest.java</exclude>
            </excludes>
            <systemPropertyVariables>
              <!-- Stored inputs need no instrumented classes, and the other tests of the JVM shall not run on such. -->
              <jazzer.hooks>false</jazzer.hooks>
              <skein.test.reports>${project.build.directory}/surefire-reports</skein.test.reports>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <argLine>${test.jvmArgs} ${it.compiler}</argLine>
            <groups>${test.tags}</groups>
            <forkCount>${test.forks}</forkCount>
            <trimStackTrace>false</trimStackTrace>
            <includes>
              <include>**/*IT.java</include>
              <include>**/*SystemTest.java</include>
            </includes>
            <systemPropertyVariables>
              <skein.test.reports>${project.build.directory}/failsafe-reports</skein.test.reports>
            </systemPropertyVariables>
          </configuration>
          <executions>
            <execution>
              <goals><goal>integration-test</goal><goal>verify</goal></goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <!-- Static checks of new files. The phase follows package, which is all that the scripts run. -->
            <id>lint</id>
            <phase>pre-integration-test</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <skip>${lint.skip}</skip>
              <target>
                <property name="root" location="${maven.multiModuleProjectDirectory}"/>
                <property name="task" location="${project.build.directory}/lint-task"/>
                <mkdir dir="${task}"/>
                <javac srcdir="${root}/tests/compatibility/src/main/java" includes="**/lint/Lint.java" sourcepath=""
                       destdir="${task}" encoding="UTF-8" includeantruntime="false"/>
                <taskdef name="lint" classname="dev.skein.compatibility.lint.Lint" classpath="${task}"/>
                <lint root="${root}" module="${project.basedir}" classpath="${toString:maven.test.classpath}"/>
              </target>
            </configuration>
          </execution>
        </executions>
        <dependencies>
          <dependency>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_core</artifactId>
            <version>${error-prone.version}</version>
          </dependency>
          <dependency>
            <groupId>com.uber.nullaway</groupId>
            <artifactId>nullaway</artifactId>
            <version>${nullaway.version}</version>
          </dependency>
        </dependencies>
      </plugin>
      <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId></plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireMavenVersion><version>3.10</version></requireMavenVersion>
                <requireJavaVersion><version>25</version></requireJavaVersion>
                <requireUpperBoundDeps/>
                <bannedDependencies>
                  <excludes>
                    <exclude>com.alipay.sofa:bolt</exclude>
                    <exclude>com.alipay.sofa:hessian</exclude>
                    <exclude>io.netty:netty-all</exclude>
                    <!-- It has the same class names as jraft-queues. -->
                    <exclude>com.lmax:disruptor</exclude>
                    <!-- JRaft is patched from outside: read docs/jraft.md before changing this version. -->
                    <exclude>com.alipay.sofa:jraft-core:(,1.4.1),(1.4.1,)</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless.version}</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
            </includes>
            <palantirJavaFormat><version>${palantir.version}</version></palantirJavaFormat>
            <removeUnusedImports/>
            <toggleOffOn/>
          </java>
        </configuration>
        <executions>
          <execution>
            <phase>pre-integration-test</phase>
            <goals><goal>check</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Long fault scenarios, packaging and large simulations. It repeats nothing that `mvn verify` checks. -->
      <id>slow</id>
      <properties>
        <test.tags>slow | simulation</test.tags>
        <skein.sim.times>0.5</skein.sim.times>
        <test.compiler>-XX:TieredStopAtLevel=4</test.compiler>
        <lint.skip>true</lint.skip>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
    </profile>
    <profile>
      <!-- Only what the scripts run. Of the tests, that is what the test jars hold. -->
      <id>scripts</id>
      <properties>
        <skipTests>true</skipTests>
        <enforcer.skip>true</enforcer.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <maven.source.skip>true</maven.source.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <testIncludes>
                <testInclude>**/core/testing/Eventually.java</testInclude>
                <testInclude>**/InMemoryShardStore.java</testInclude>
                <testInclude>**/HastyLeader.java</testInclude>
                <testInclude>**/LyingDisk.java</testInclude>
              </testIncludes>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Fewer page faults in the short-lived test JVMs. -->
      <id>huge-pages</id>
      <activation><file><exists>/sys/kernel/mm/transparent_hugepage/enabled</exists></file></activation>
      <properties><test.pages>-XX:+UseTransparentHugePages</test.pages></properties>
    </profile>
  </profiles>
</project>
