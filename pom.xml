<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.varve</groupId>
  <artifactId>varve-parent</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>

  <name>Varve</name>
  <description>A Kafka-compatible broker whose archive in a bucket can rebuild it</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- One direction: cli -> console -> admin -> broker -> archiver, recovery -> manifest -> object-store; parquet is for cli, over recovery. -->
  <modules>
    <module>object-store</module>
    <module>manifest</module>
    <module>archiver</module>
    <module>recovery</module>
    <module>parquet</module>
    <module>broker</module>
    <module>admin</module>
    <module>console</module>
    <module>cli</module>
  </modules>

  <properties>
    <!-- Varve's version: the only place that has it. -->
    <revision>0.4.0</revision>

    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- Fixed, so that two builds of one commit give the same bytes. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!--
      Every Kafka artifact has this one version. 4.4.0 needs more than this line: its metadata version must be held at 4.3
      for rolling upgrades, it checks OAUTHBEARER tokens differently, and it has new versions of five requests and new keys.
      clients/kafka-tests must move with it: docs/kafka-api.md.
    -->
    <kafka.version>4.3.1</kafka.version>
    <ratis.version>3.3.0</ratis.version>
    <netty.version>4.2.18.Final</netty.version>
    <jackson.version>2.22.4</jackson.version>
    <awssdk.version>2.57.8</awssdk.version>
    <azure.version>1.3.9</azure.version>
    <!-- What Azure's BOM asks for has no jar. -->
    <azure-http.version>1.1.7</azure-http.version>
    <gcs.version>2.75.0</gcs.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.6</logback.version>
    <micrometer.version>1.17.2</micrometer.version>
    <caffeine.version>3.3.1</caffeine.version>
    <!-- Reads rehearse.cron. -->
    <cron-utils.version>9.2.1</cron-utils.version>
    <!-- Kafka's classes check the signatures of tokens (OAUTHBEARER) with it. -->
    <jose4j.version>0.9.6</jose4j.version>
    <!-- Signs certificates for "varve cert". -->
    <bouncycastle.version>1.84</bouncycastle.version>
    <parquet.version>1.18.1</parquet.version>
    <!-- For compiling against Parquet only. -->
    <hadoop.version>3.5.0</hadoop.version>
    <!-- The console: templates, requests from a page, charts. -->
    <jte.version>3.2.5</jte.version>
    <htmx.version>2.0.10</htmx.version>
    <uplot.version>1.6.30</uplot.version>
    <selenium.version>4.53.0</selenium.version>
    <!-- Makes the schemas of the OpenAPI document, in a test. -->
    <jsonschema-generator.version>4.38.0</jsonschema-generator.version>
    <axe.version>4.11.1</axe.version>
    <picocli.version>4.7.7</picocli.version>
    <jspecify.version>1.0.1</jspecify.version>
    <commons-validator.version>1.10.1</commons-validator.version>
    <yammer-metrics.version>2.2.0</yammer-metrics.version>
    <zstd-jni.version>1.5.7-28</zstd-jni.version>
    <snappy-java.version>1.1.10.12</snappy-java.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.3.0</awaitility.version>
    <archunit.version>1.5.0</archunit.version>
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <duckdb.version>1.4.3.0</duckdb.version>
    <s3proxy.version>4.1.0</s3proxy.version>
    <jmh.version>1.37</jmh.version>
    <error-prone.version>2.52.0</error-prone.version>
    <nullaway.version>0.14.3</nullaway.version>

    <!--
      The flags that the launcher gives the program too: Netty, zstd and snappy load native code, Netty and
      Ratis use sun.misc.Unsafe.
    -->
    <varve.jvm.flags>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</varve.jvm.flags>
    <!-- For one run, e.g. -Dtest.heap=4g. System properties such as -Dsim.seed=8731 reach the tests as they are. -->
    <test.heap>2g</test.heap>
    <!-- The format is checked with -Plint; "./mvnw spotless:apply" mends it. -->
    <spotless.check.skip>true</spotless.check.skip>
    <!--
      Short lives: an optimizing compiler costs more than it saves. For long runs: -Dtest.jvm=-XX:+UseParallelGC. Large
      pages, where Linux offers them, save the kernel work; other systems do not know the option.
    -->
    <test.jvm>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</test.jvm>
    <!-- How many test classes of a module run side by side in its JVM; 1: one after another. -->
    <test.threads>3</test.threads>
    <!-- The same for tests of *IT, which mostly wait for processes; methods of one class run side by side too. -->
    <test.processes>3</test.processes>
    <!-- Tags of tests that are left out. Those with @Tag("long") run when .ci/features chooses them. -->
    <test.without>long</test.without>

    <!--
      Error Prone, and NullAway for main code. Both look at all modules at once, in lint: a quarter of the time that
      module by module takes. Tests are not checked for null: they pass null on purpose, and fill fields in
      @BeforeEach; a wrong null in a test fails the test.
      -Werror makes each warning an error, so a check is either worth stopping for or off:

      MissingSummary                     the first sentence of a doc comment is judged by people
      UnnecessaryParentheses             parentheses that tell precedence are welcome
      StatementSwitchToExpressionSwitch  which form of switch reads better depends on the place
      NonApiType                         a signature may promise an order, as LinkedHashMap does
      ImmutableEnumChecker               it cannot see that List.copyOf, Map.of or a lambda does not change
      ArrayRecordComponent               bytes travel in records; where two are compared, a test says how

      A future or a result that is dropped on purpose is written "var _ = ...".
    -->
    <lint.checks>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/target/generated-sources/.* -Xep:MissingSummary:OFF -Xep:UnnecessaryParentheses:OFF -Xep:StatementSwitchToExpressionSwitch:OFF -Xep:NonApiType:OFF -Xep:ImmutableEnumChecker:OFF -Xep:ArrayRecordComponent:OFF</lint.checks>
    <lint.tests>${lint.checks} -Xep:NullAway:OFF</lint.tests>
    <lint.main>${lint.checks} -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</lint.main>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The order matters: the first BOM to name an artifact wins. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${awssdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.azure</groupId>
        <artifactId>azure-core-http-jdk-httpclient</artifactId>
        <version>${azure-http.version}</version>
      </dependency>
      <dependency>
        <groupId>com.azure</groupId>
        <artifactId>azure-sdk-bom</artifactId>
        <version>${azure.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.cloud</groupId>
        <artifactId>google-cloud-storage-bom</artifactId>
        <version>${gcs.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-bom</artifactId>
        <version>${slf4j.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <!-- This build's own modules. -->
      <dependency>
        <groupId>io.varve</groupId>
        <artifactId>varve-object-store</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.varve</groupId>
        <artifactId>varve-manifest</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.varve</groupId>
        <artifactId>varve-archiver</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.varve</groupId>
        <artifactId>varve-recovery</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.varve</groupId>
        <artifactId>varve-parquet</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.varve</groupId>
        <artifactId>varve-broker</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.varve</groupId>
        <artifactId>varve-admin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.varve</groupId>
        <artifactId>varve-console</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Kafka. -->
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-clients</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-coordinator-common</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-group-coordinator</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-group-coordinator-api</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-metadata</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-raft</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-server</artifactId>
        <version>${kafka.version}</version>
        <exclusions>
          <!-- Changes levels of a stock broker's logger; we log through slf4j. -->
          <exclusion>
            <groupId>org.apache.logging.log4j</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-server-common</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-share-coordinator</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-storage</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-storage-api</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId>
        <artifactId>kafka-transaction-coordinator</artifactId>
        <version>${kafka.version}</version>
      </dependency>
      <!-- The metrics types in the constructors of Kafka's classes. -->
      <dependency>
        <groupId>com.yammer.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${yammer-metrics.version}</version>
      </dependency>

      <!-- AbstractKafkaConfig (definitions of a broker's settings) does not load without its address check. -->
      <dependency>
        <groupId>commons-validator</groupId>
        <artifactId>commons-validator</artifactId>
        <version>${commons-validator.version}</version>
        <exclusions>
          <!-- Old libraries that its address check does not use. -->
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>

      <!-- Raft. -->
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-client</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-grpc</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-api</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>

      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
      </dependency>
      <dependency>
        <groupId>com.cronutils</groupId>
        <artifactId>cron-utils</artifactId>
        <version>${cron-utils.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bitbucket.b_c</groupId>
        <artifactId>jose4j</artifactId>
        <version>${jose4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>

      <!-- The console. -->
      <dependency>
        <groupId>gg.jte</groupId>
        <artifactId>jte-runtime</artifactId>
        <version>${jte.version}</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>htmx.org</artifactId>
        <version>${htmx.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>${uplot.version}</version>
      </dependency>
      <dependency>
        <groupId>org.seleniumhq.selenium</groupId>
        <artifactId>selenium-chrome-driver</artifactId>
        <version>${selenium.version}</version>
        <!-- The product has its own versions of these, which a test library must not raise. -->
        <exclusions>
          <exclusion>
            <groupId>io.opentelemetry</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.google.guava</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>net.bytebuddy</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.deque.html.axe-core</groupId>
        <artifactId>selenium</artifactId>
        <version>${axe.version}</version>
        <!-- Only its script is used. -->
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>

      <!-- Tables. -->
      <dependency>
        <groupId>org.apache.parquet</groupId>
        <artifactId>parquet-hadoop</artifactId>
        <version>${parquet.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.hadoop</groupId>
        <artifactId>hadoop-common</artifactId>
        <version>${hadoop.version}</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>

      <!-- Pins where two direct dependencies disagree. -->
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>${zstd-jni.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial.snappy</groupId>
        <artifactId>snappy-java</artifactId>
        <version>${snappy-java.version}</version>
      </dependency>
      <!-- The one that Amazon's client brings. -->
      <dependency>
        <groupId>org.apache.httpcomponents.client5</groupId>
        <artifactId>httpclient5</artifactId>
        <version>5.6.4</version>
      </dependency>
      <!-- azure-identity and what it brings disagree. -->
      <dependency>
        <groupId>com.microsoft.azure</groupId>
        <artifactId>msal4j</artifactId>
        <version>1.26.0</version>
      </dependency>
      <dependency>
        <groupId>net.java.dev.jna</groupId>
        <artifactId>jna</artifactId>
        <version>5.17.0</version>
      </dependency>
      <dependency>
        <groupId>net.java.dev.jna</groupId>
        <artifactId>jna-platform</artifactId>
        <version>5.17.0</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${error-prone.version}</version>
      </dependency>

      <!-- Tests and benches. -->
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <version>${json-schema-validator.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.victools</groupId>
        <artifactId>jsonschema-generator</artifactId>
        <version>${jsonschema-generator.version}</version>
      </dependency>
      <dependency>
        <groupId>org.duckdb</groupId>
        <artifactId>duckdb_jdbc</artifactId>
        <version>${duckdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <!-- Every plugin is pinned: Maven's own default bindings are very old. -->
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.21.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-toolchains-plugin</artifactId>
          <version>3.2.0</version>
          <executions>
            <execution>
              <!-- Maven prints this id when it finds no such JDK: it is the error message. -->
              <id>JDK-25-NEEDED--install-Temurin-25-or-another-OpenJDK-25-beside-any-other-Java</id>
              <goals>
                <goal>select-jdk-toolchain</goal>
              </goals>
              <configuration>
                <version>[25,26)</version>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.7.0</version>
          <executions>
            <execution>
              <id>enforce</id>
              <goals>
                <goal>enforce</goal>
              </goals>
              <configuration>
                <rules>
                  <requireMavenVersion>
                    <version>[3.8.7,4)</version>
                    <message>Build with ./mvnw, which brings the Maven that this build is tested with.</message>
                  </requireMavenVersion>
                  <requireJavaVersion>
                    <version>[17,)</version>
                    <message>Maven itself must run on Java 17 or newer; the code is compiled and tested by a JDK 25, found by itself.</message>
                  </requireJavaVersion>
                  <dependencyConvergence/>
                  <requireUpperBoundDeps/>
                  <bannedDependencies>
                    <excludes>
                      <exclude>org.scala-lang:*</exclude>
                      <exclude>commons-logging:*</exclude>
                      <exclude>org.slf4j:slf4j-log4j12</exclude>
                      <exclude>org.slf4j:slf4j-reload4j</exclude>
                      <exclude>org.apache.logging.log4j:*</exclude>
                      <exclude>org.mockito:*</exclude>
                      <exclude>org.projectlombok:*</exclude>
                    </excludes>
                  </bannedDependencies>
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <showDeprecation>true</showDeprecation>
            <compilerArgs>
              <!--
                Off: processing (says that no processor claimed an annotation), serial (nothing here is ever
                serialised by Java; exceptions are Serializable by birth), classfile and path (complaints about
                other people's jars).
              -->
              <arg>-Xlint:all,-processing,-serial,-classfile,-path</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
          <executions>
            <!-- A module that looks at code gives these a phase. -->
            <execution>
              <id>lint-main</id>
              <phase>none</phase>
              <goals>
                <goal>testCompile</goal>
              </goals>
              <configuration>
                <outputDirectory>${project.build.directory}/lint-main</outputDirectory>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${error-prone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>${lint.main}</arg>
                </compilerArgs>
              </configuration>
            </execution>
            <execution>
              <id>lint-tests</id>
              <phase>none</phase>
              <goals>
                <goal>testCompile</goal>
              </goals>
              <configuration>
                <outputDirectory>${project.build.directory}/lint-tests</outputDirectory>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${error-prone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>${lint.tests}</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${varve.jvm.flags} ${test.jvm} -Xmx${test.heap}</argLine>
            <excludedGroups>${test.without}</excludedGroups>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.parallel.enabled = true
                junit.jupiter.execution.parallel.mode.default = same_thread
                junit.jupiter.execution.parallel.mode.classes.default = concurrent
                junit.jupiter.execution.parallel.config.strategy = fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism = ${test.threads}
                junit.jupiter.testclass.order.default = org.junit.jupiter.api.ClassOrderer$OrderAnnotation
                junit.jupiter.execution.parallel.config.executor-service = WORKER_THREAD_POOL
              </configurationParameters>
            </properties>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <logback.configurationFile>${maven.multiModuleProjectDirectory}/.mvn/logback-test.xml</logback.configurationFile>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${varve.jvm.flags} ${test.jvm} -Xmx${test.heap}</argLine>
            <excludedGroups>${test.without}</excludedGroups>
            <properties>
              <configurationParameters>
                junit.jupiter.execution.parallel.enabled = true
                junit.jupiter.execution.parallel.mode.default = concurrent
                junit.jupiter.execution.parallel.mode.classes.default = concurrent
                junit.jupiter.execution.parallel.config.strategy = fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism = ${test.processes}
                junit.jupiter.execution.parallel.config.executor-service = WORKER_THREAD_POOL
              </configurationParameters>
            </properties>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <logback.configurationFile>${maven.multiModuleProjectDirectory}/.mvn/logback-test.xml</logback.configurationFile>
            </systemPropertyVariables>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <java>
              <googleJavaFormat>
                <version>2.0.0</version>
                <style>AOSP</style>
              </googleJavaFormat>
              <removeUnusedImports/>
              <licenseHeader>
                <content>// SPDX-License-Identifier: Apache-2.0</content>
              </licenseHeader>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Tarball, Debian package and container image, in packaging/target. Add -Dquick to leave the tests out. -->
      <id>dist</id>
      <modules>
        <module>packaging</module>
      </modules>
    </profile>
    <profile>
      <!-- Error Prone and NullAway. They take minutes, so only .ci/run asks for them by itself. -->
      <id>lint</id>
      <modules>
        <module>lint</module>
      </modules>
      <properties>
        <spotless.check.skip>false</spotless.check.skip>
      </properties>
    </profile>
    <profile>
      <!--
        Everything but "-Dquick", which makes the program and nothing else: no tests, no checkers, and none of the
        libraries that only those need. bin/varve builds so.
      -->
      <id>checked</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <modules>
        <module>object-store-servers</module>
        <module>object-store-s3proxy</module>
      </modules>
      <!-- What every module's tests use. -->
      <dependencies>
        <dependency>
          <groupId>org.junit.jupiter</groupId>
          <artifactId>junit-jupiter</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.assertj</groupId>
          <artifactId>assertj-core</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.awaitility</groupId>
          <artifactId>awaitility</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>ch.qos.logback</groupId>
          <artifactId>logback-classic</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-enforcer-plugin</artifactId>
              <executions>
                <execution>
                  <id>enforce</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-resources-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-testResources</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <proc>none</proc>
              </configuration>
              <executions>
                <execution>
                  <id>default-testCompile</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <executions>
                <execution>
                  <id>default-test</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-jar-plugin</artifactId>
              <executions>
                <execution>
                  <id>tests</id>
                  <phase>none</phase>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!--
        Maven compiles in its own process when it runs on the JDK that the code is for (mvnw sees to it where there is
        one): javac stays warm from module to module. On any other Java a javac is started for each, and needs what
        .mvn/jvm.config gives to Maven.
      -->
      <id>other-java</id>
      <activation>
        <jdk>!25</jdk>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <fork>true</fork>
                <compilerArgs combine.children="append">
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                </compilerArgs>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- google-java-format does not run on Java 17; .ci/run sees to it that the check always runs there. -->
      <id>format</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format-check</id>
                <phase>verify</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- ./mvnw -Pbench -pl bench -am package; outside the default build, so that nobody waits for it. -->
      <id>bench</id>
      <modules>
        <module>bench</module>
      </modules>
    </profile>
  </profiles>
</project>
