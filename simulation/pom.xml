<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.dotkv</groupId>
    <artifactId>dotkv</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>simulation</artifactId>
  <description>Whole clusters in one thread on virtual time, with faults</description>

  <properties>
    <!-- Simulations need optimized code. One Java compiles it once, on the other core. -->
    <test.compiler>${optimizing.compiler}</test.compiler>
    <forkCount>1</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>kernel</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>storage-service</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>gossip-service</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>cluster-service</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>replication-service</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>kernel</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>engine-rocksdb</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
