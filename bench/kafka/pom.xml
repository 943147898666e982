<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.varve.bench</groupId><artifactId>stock-kafka</artifactId><version>1</version>
  <packaging>pom</packaging>
  <properties><kafka.version>4.3.1</kafka.version></properties>
  <dependencies>
    <!-- one coherent set: the broker and Kafka's own load tools -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.version}</version></dependency>
    <!-- has LocalTieredStorage, which keeps tiered segments in a folder -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version><classifier>test</classifier></dependency>
    <!-- Kafka's slf4j-api is 1.7.36: the binding must be log4j-slf4j-impl, not log4j-slf4j2-impl -->
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j-impl</artifactId><version>2.25.1</version></dependency>
  </dependencies>
</project>
