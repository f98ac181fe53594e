<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.estafette</groupId>
    <artifactId>estafette</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>estafette-bench</artifactId>
  <name>Estafette: bench</name>
  <dependencies>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-actors</artifactId>
    </dependency>
    <!-- It brings the commands and extensions, and the architecture test reads it. -->
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-lab</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-training</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
