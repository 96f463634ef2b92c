<?xml version="1.0" encoding="UTF-8"?>
<!-- The files of an installation. -->
<component xmlns="http://maven.apache.org/ASSEMBLY-COMPONENT/2.2.0">
  <fileSets>
    <fileSet>
      <directory>src/main/bin</directory>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>src/main/conf</directory>
      <outputDirectory>conf</outputDirectory>
      <fileMode>0644</fileMode>
    </fileSet>
    <fileSet>
      <directory>src/main/share</directory>
      <outputDirectory>share</outputDirectory>
      <fileMode>0644</fileMode>
    </fileSet>
    <!-- What the tutorials and the deployment guides need outside a checkout. -->
    <fileSet>
      <directory>..</directory>
      <outputDirectory>share</outputDirectory>
      <includes>
        <include>client-js</include>
        <include>client-js/*.json</include>
        <include>client-js/src/**</include>
        <include>deploy/**</include>
      </includes>
      <excludes><exclude>deploy/check</exclude><exclude>deploy/compose/**</exclude></excludes>
      <fileMode>0644</fileMode>
    </fileSet>
    <!-- Entries for these directories, so that their modes do not depend on the umask of whoever unpacks them. -->
    <fileSet>
      <directory>src/main</directory>
      <outputDirectory>/</outputDirectory>
      <excludes><exclude>*/**</exclude></excludes>
    </fileSet>
    <fileSet>
      <directory>src/main</directory>
      <outputDirectory>lib</outputDirectory>
      <excludes><exclude>*/**</exclude></excludes>
    </fileSet>
    <fileSet>
      <directory>src/main</directory>
      <outputDirectory>lib/tools</outputDirectory>
      <excludes><exclude>*/**</exclude></excludes>
    </fileSet>
    <fileSet>
      <directory>src/main</directory>
      <outputDirectory>lib/s3</outputDirectory>
      <excludes><exclude>*/**</exclude></excludes>
    </fileSet>
  </fileSets>

  <files>
    <file><source>src/main/NOTICE</source><fileMode>0644</fileMode></file>
    <file><source>../LICENSE</source><fileMode>0644</fileMode></file>
    <file>
      <source>${project.build.directory}/skein-completion.bash</source>
      <outputDirectory>share</outputDirectory>
      <fileMode>0644</fileMode>
    </file>
  </files>

  <dependencySets>
    <!-- A server's class path. -->
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <excludes>
        <exclude>software.amazon.*:*</exclude>
        <exclude>org.apache.httpcomponents.*:*</exclude>
        <exclude>org.reactivestreams:*</exclude>
        <exclude>dev.skein:skein-client</exclude>
        <exclude>dev.skein:skein-cli</exclude>
        <exclude>dev.skein:skein-local-cluster</exclude>
        <exclude>dev.skein:skein-replication:test-jar</exclude>
      </excludes>
      <fileMode>0644</fileMode>
    </dependencySet>
    <!-- What the other commands add to it. -->
    <dependencySet>
      <outputDirectory>lib/tools</outputDirectory>
      <includes>
        <include>dev.skein:skein-client</include>
        <include>dev.skein:skein-cli</include>
        <include>dev.skein:skein-local-cluster</include>
        <include>dev.skein:skein-replication:test-jar</include>
        <include>dev.skein:skein-dist</include>
      </includes>
      <fileMode>0644</fileMode>
    </dependencySet>
    <!-- Only `skein backup` needs the S3 client. -->
    <dependencySet>
      <outputDirectory>lib/s3</outputDirectory>
      <includes>
        <include>software.amazon.*:*</include>
        <include>org.apache.httpcomponents.*:*</include>
        <include>org.reactivestreams:*</include>
      </includes>
      <fileMode>0644</fileMode>
    </dependencySet>
  </dependencySets>
</component>
