<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.tidemark</groupId>
    <artifactId>tidemark</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>groups</artifactId>
  <dependencies>
    <dependency>
      <groupId>io.tidemark</groupId>
      <artifactId>proto</artifactId>
    </dependency>
  </dependencies>
</project>
