<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.estafette</groupId>
    <artifactId>estafette</artifactId>
    <version>${revision}</version>
  </parent>
  <!-- The core with all extensions, under the name that users' programs depend on. -->
  <artifactId>estafette-actors</artifactId>
  <name>Estafette: library</name>
  <dependencies>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-core</artifactId>
    </dependency>
    <dependency>
      <!-- The test kit starts its processes through the command line. -->
      <groupId>org.estafette</groupId>
      <artifactId>estafette-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-cuda</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-stages</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-paths</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-core-models</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-regions</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-privacy</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-tables-images</artifactId>
    </dependency>
  </dependencies>
  <build>
    <resources>
      <resource>
        <!-- For programs that use this as a library and start their JVM themselves. -->
        <directory>${project.basedir}/../conf</directory>
        <includes>
          <include>jvm.options</include>
        </includes>
        <targetPath>org/estafette</targetPath>
      </resource>
    </resources>
  </build>
</project>
