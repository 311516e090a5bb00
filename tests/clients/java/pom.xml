<!-- Lists the libraries of Scenario.java. Maven only downloads them; `java` compiles the source. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.grapedb</groupId>
  <artifactId>scenario</artifactId>
  <version>0</version>
  <dependencies>
    <dependency>
      <groupId>io.qdrant</groupId>
      <artifactId>client</artifactId>
      <version>1.20.0</version>
    </dependency>
    <!-- Prints the client's warnings. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>2.0.20</version>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>
</project>
