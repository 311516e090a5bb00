# The Maven package: a jar with the native code and libgrape.so, and jars with sources and documentation.

# The builds of ./dev platforms that the jar gets, if they exist.
JAVA_BUILDS=(glibc-x64 glibc-arm64 musl-x64 musl-arm64 armhf-portable windows macos)

# add_java_platforms FOLDER: brings each of these builds up to date, and adds its native code to the folder.
add_java_platforms() {
    local name
    for name in "${JAVA_BUILDS[@]}"; do
        if [ ! -f "$BUILD/$name/build.ninja" ]; then
            say "the jar lacks the build $name of ./dev platforms"
            continue
        fi
        [ -d "$1" ] || need_platform_tools
        PATH=$KITS/tools/bin:$PATH build "$name"
        PATH=$KITS/tools/bin:$PATH bindings/java/native/add_platform.py "$BUILD/$name" "$1" >&2
    done
}

build_java() {
    local platforms=$STAGE/java-platforms
    add_java_platforms "$platforms"
    [ -d "$platforms" ] || platforms=none
    mvn --batch-mode --quiet --file bindings/java/pom.xml -DskipTests \
        -Dgrape.libfolder="$STAGE/tarball/usr/lib" -Dgrape.platforms="$platforms" clean package \
        org.apache.maven.plugins:maven-source-plugin:3.3.0:jar-no-fork \
        org.apache.maven.plugins:maven-javadoc-plugin:3.6.3:jar >&2
    cp bindings/java/target/*.jar "$PACKAGES/java"
    cp bindings/java/pom.xml "$PACKAGES/java/grape-$VERSION.pom"
}

# write_java_project FOLDER: writes a project with the <dependency> and the first program of the README.
write_java_project() {
    local project=$1
    mkdir -p "$project/src/main/java"
    block bindings/java/README.md java > "$project/src/main/java/First.java"
    cat > "$project/pom.xml" <<END
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>first</groupId>
  <artifactId>first</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.source>25</maven.compiler.source>
    <maven.compiler.target>25</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
$(block bindings/java/README.md xml)
  </dependencies>
</project>
END
}

test_java() {
    local -a hooks=()
    add_java_hooks
    cp "$PACKAGES/java/grape-$VERSION".{jar,pom} "$STAGE/test"
    write_java_project "$STAGE/test/first"
    block bindings/java/README.md text > "$STAGE/test/expected.txt"
    in_debian ca-certificates "${hooks[@]}" <<'END'
maven=(mvn --batch-mode --quiet)
"${maven[@]}" install:install-file -Dfile="$(echo grape-*.jar)" -DpomFile="$(echo grape-*.pom)"
cd first
"${maven[@]}" compile
java -cp "target/classes:$(echo ../grape-*.jar)" First | diff ../expected.txt -
END
}
