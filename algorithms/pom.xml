<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.estafette</groupId>
    <artifactId>estafette</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>estafette-algorithms</artifactId>
  <name>Estafette: algorithms</name>
  <properties>
    <!-- These tests compute for long enough: without type profiles some take four times as long. -->
    <test.profiles/>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-topology</artifactId>
    </dependency>
    <dependency>
      <groupId>org.estafette</groupId>
      <artifactId>estafette-native</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.auto.service</groupId>
      <artifactId>auto-service-annotations</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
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
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- The package testing, for the tests of lab. Maven needs the jar even if it skips tests. -->
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- As logback-test.xml it would replace the product's logging wherever the test jar is used. -->
            <logback.configurationFile>logback-quiet.xml</logback.configurationFile>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
