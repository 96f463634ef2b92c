<?xml version="1.0" encoding="UTF-8"?>
<!-- An Ant build that turns target/skein into one archive per platform, without the others' native libraries. -->
<project default="all">
  <!-- gzip compresses a jar of many similar classes better as a whole than the jar does class by class. -->
  <macrodef name="uncompressed">
    <attribute name="jar"/>
    <sequential>
      <local name="path"/>
      <fileset id="found" dir="${installation}" includes="@{jar}"/>
      <property name="path" refid="found"/>
      <zip destfile="${stored}/${path}" compress="false">
        <zipfileset src="${installation}/${path}"/>
      </zip>
    </sequential>
  </macrodef>

  <macrodef name="platform">
    <attribute name="id"/>
    <attribute name="rocksdb"/>
    <attribute name="zstd"/>
    <sequential>
      <delete dir="${work}"/>
      <mkdir dir="${work}"/>
      <zip destfile="${work}/${rocksdb.jar}">
        <zipfileset src="${installation}/lib/${rocksdb.jar}" excludes="librocksdbjni-*"/>
        <zipfileset src="${installation}/lib/${rocksdb.jar}" includes="librocksdbjni-@{rocksdb}"/>
      </zip>
      <zip destfile="${work}/${zstd.jar}">
        <zipfileset src="${installation}/lib/${zstd.jar}" excludes="**/libzstd-jni-*"/>
        <zipfileset src="${installation}/lib/${zstd.jar}" includes="@{zstd}/libzstd-jni-*"/>
      </zip>
      <tar destfile="${output}/${archive.name}-@{id}.tar.gz" compression="gzip" longfile="posix">
        <tarfileset dir="${installation}" prefix="${archive.name}"
                    excludes="${programs} lib/${rocksdb.jar} lib/${zstd.jar}">
          <present present="srconly" targetdir="${stored}"/>
        </tarfileset>
        <tarfileset dir="${stored}" prefix="${archive.name}" includes="lib/**"/>
        <tarfileset dir="${installation}" prefix="${archive.name}" includes="${programs}" filemode="755"/>
        <tarfileset dir="${work}" prefix="${archive.name}/lib" includes="*.jar"/>
      </tar>
      <delete dir="${work}"/>
    </sequential>
  </macrodef>

  <target name="all">
    <property name="installation" location="${project.build.directory}/skein"/>
    <property name="output" location="${project.build.directory}/platforms"/>
    <property name="work" location="${output}/work"/>
    <property name="stored" location="${output}/stored"/>
    <property name="archive.name" value="skein-${project.version}"/>
    <property name="programs" value="bin/* share/examples/chat/run"/>
    <property name="rocksdb.jar" value="rocksdbjni-${rocksdb.version}.jar"/>
    <property name="zstd.jar" value="zstd-jni-${zstd.version}.jar"/>
    <delete dir="${output}"/>
    <uncompressed jar="lib/skein-proto-*.jar"/>
    <uncompressed jar="lib/proto-google-common-protos-*.jar"/>
    <uncompressed jar="lib/grpc-services-*.jar"/>
    <uncompressed jar="lib/guava-*.jar"/>
    <uncompressed jar="lib/bcprov-*.jar"/>
    <uncompressed jar="lib/bcpkix-*.jar"/>
    <uncompressed jar="lib/jackson-databind-*.jar"/>
    <uncompressed jar="lib/skein-replication-*.jar"/>
    <uncompressed jar="lib/skein-server-*.jar"/>
    <uncompressed jar="lib/tools/skein-client-*.jar"/>
    <uncompressed jar="lib/tools/skein-backup-*.jar"/>
    <uncompressed jar="lib/s3/s3-*.jar"/>
    <uncompressed jar="lib/s3/regions-*.jar"/>
    <uncompressed jar="lib/s3/sdk-core-*.jar"/>
    <uncompressed jar="lib/s3/sso-*.jar"/>
    <uncompressed jar="lib/s3/ssooidc-*.jar"/>
    <uncompressed jar="lib/s3/sts-*.jar"/>
    <platform id="linux-x86_64" rocksdb="linux64.so" zstd="linux/amd64"/>
    <platform id="linux-aarch64" rocksdb="linux-aarch64.so" zstd="linux/aarch64"/>
    <platform id="macos-x86_64" rocksdb="osx-x86_64.jnilib" zstd="darwin/x86_64"/>
    <platform id="macos-aarch64" rocksdb="osx-arm64.jnilib" zstd="darwin/aarch64"/>
    <delete dir="${stored}"/>
  </target>
</project>
