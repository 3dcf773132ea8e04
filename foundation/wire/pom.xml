<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.dotkv</groupId>
    <artifactId>dotkv</artifactId>
    <version>1.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>wire</artifactId>
  <description>What the gRPC adapters of all layers have in common</description>

  <dependencies>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>kernel</artifactId>
    </dependency>
    <!-- Only ReplyCodec needs it, so the layers that run no commands do not inherit it. -->
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>commands</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>proto</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dotkv</groupId>
      <artifactId>net</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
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
  </dependencies>
</project>
