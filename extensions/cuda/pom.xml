<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.estafette</groupId>
    <artifactId>estafette</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>estafette-cuda</artifactId>
  <name>Estafette: cuda</name>
  <properties>
    <!-- A few short classes do not pay for a second JVM. -->
    <test.forks>1</test.forks>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-native</artifactId>
    </dependency>
    <dependency>
      <!-- The operations on images are loaded only when that extension asks for them. -->
      <groupId>org.estafette</groupId>
      <artifactId>estafette-tables-images</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.jimfs</groupId>
      <artifactId>jimfs</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
