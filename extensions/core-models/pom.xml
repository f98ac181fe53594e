<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.estafette</groupId>
    <artifactId>estafette</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>estafette-core-models</artifactId>
  <name>Estafette: core-models</name>
  <properties>
    <!-- A few short classes do not pay for a second JVM. -->
    <test.forks>1</test.forks>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-training</artifactId>
    </dependency>
    <dependency>
      <!-- Only the command line loads the options, so a program that uses the library needs none. -->
      <groupId>org.estafette</groupId>
      <artifactId>estafette-cli</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.google.auto.service</groupId>
      <artifactId>auto-service-annotations</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-algorithms</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <logback.configurationFile>logback-quiet.xml</logback.configurationFile>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
