<?xml version="1.0" encoding="UTF-8"?>
<!-- The jars of the Spring consumer in stock/. tests/e2e/trace/spring.bats uses Maven to copy them into a cache. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
  </parent>
  <groupId>order-tracker</groupId>
  <artifactId>spring-consumer</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <properties>
    <java.version>25</java.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-kafka</artifactId>
    </dependency>
  </dependencies>
</project>
