<?xml version="1.0" encoding="UTF-8"?>
<!-- The libraries of Resume.java. See ../../jetcd.sh. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>tenet</groupId>
  <artifactId>jetcd-check</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <version>0.8.7</version>
    </dependency>
  </dependencies>
</project>
