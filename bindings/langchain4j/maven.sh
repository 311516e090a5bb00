# Builds a Maven project that depends on the Java package. Sourced after bindings/checks.sh.
# shellcheck shell=bash disable=SC2154 # checks.sh sets the variables

# build_with_java FOLDER ARGUMENT...: runs Maven on the Java package and on the project in FOLDER. It works in
# $work/java and $work/project, so it changes neither the sources' folders nor the packages that the user has installed.
build_with_java() {
    local java=$root/bindings/java classes=target/classes/io/github/grapedb native
    need javac 25
    need mvn 3.10
    mkdir -p "$work"/java/{src,$classes} "$work/project"
    cp "$java/pom.xml" "$work/java"
    ln -s "$java/native" "$work/java"
    ln -s "$java/src/main" "$work/java/src"
    # Native code that the tests of the Java package have compiled is used again, unless it is out of date.
    for native in "$java/$classes"/linux-*; do [ ! -d "$native" ] || cp -a "$native" "$work/java/$classes"; done
    cp -r "$1"/{pom.xml,src} "$work/project"
    cat >"$work/pom.xml" <<'END'
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.grapedb</groupId>
  <artifactId>both</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <modules><module>java</module><module>project</module></modules>
</project>
END
    # Maven ends before the optimising compiler would pay off.
    MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" mvn --batch-mode --quiet --file "$work/pom.xml" \
        -Dgrape.libfolder="$libraries" -Dgrape.root="$root" "${@:2}" 2>&1 | tee "$work/build.txt" && return
    if grep -q 'Could not transfer artifact' "$work/build.txt"; then skip packages "Maven could not download them"; fi
    return 1
}
