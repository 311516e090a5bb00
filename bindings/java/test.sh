#!/usr/bin/env bash
# Builds the Java package and runs all of its tests. -Xcheck:jni checks the native code.
#
# usage: test.sh LIBRARY_FOLDER    the folder that contains libgrape.so
source "$(dirname "${BASH_SOURCE[0]}")/../checks.sh"
cd "$root/bindings/java"
need javac 25
need mvn 3.10
# Maven ends before the optimising compiler would pay off.
export MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}"

# Maven downloads plugins and JUnit when it needs them.
build() {
    mvn --batch-mode --quiet -Dgrape.libfolder="$libraries" "$@" 2>&1 | tee "$work/build.txt" && return
    if grep -q 'Could not transfer artifact' "$work/build.txt"; then skip packages "Maven could not download them"; fi
    return 1
}

cases=(-Xcheck:jni --enable-native-access=ALL-UNNAMED -cp target/classes:target/test-classes
    io.github.grapedb.Conformance "$root"/tests/conformance/*.json)

# memory: checks that a direct buffer is not copied. The heap has a fixed size and is in memory from the start,
# and no code is compiled meanwhile, so that only the library needs more memory.
memory() {
    ../memory.sh "$libraries" java -Xms16m -Xmx16m -XX:+AlwaysPreTouch -XX:+UseSerialGC -Xint \
        --enable-native-access=ALL-UNNAMED -cp target/classes:target/test-classes io.github.grapedb.Memory
}

# Surefire writes messages of -Xcheck:jni to files with the ending `dumpstream`.
jni_errors() {
    if grep -e '^WARNING' -e '^FATAL ERROR' "$work/cases.txt" target/surefire-reports/*.dumpstream 2>/dev/null; then
        echo "FAILED -Xcheck:jni has found errors"
        return 1
    fi
}

# further_platforms: build.sh adds the given platforms, removes earlier ones, and refuses a folder without native code.
further_platforms() {
    local package=$work/classes/io/github/grapedb
    mkdir -p "$work/platforms/windows-amd64" "$package/macos-aarch64"
    cp -R target/classes/io/github/grapedb/linux-* "$work/platforms"
    native/build.sh absent "$work/classes" "$work/platforms" 2>"$work/refused.txt" && return 1
    grep --quiet 'windows-amd64/ has none' "$work/refused.txt"
    touch "$work/platforms/windows-amd64/grapejni.dll"
    native/build.sh absent "$work/classes" "$work/platforms"
    diff --recursive "$work/platforms" "$package"
}

# Only ./dev packages compiles with meson.build.
for source in native/*.cc; do check grep --quiet "'${source#native/}'" native/meson.build; done

rm -rf target/surefire-reports
check build package animal-sniffer:check
conformance java "${cases[@]}"
check jni_errors
check without_skips 'Skipped: [1-9]' cat target/surefire-reports/*.txt
check memory
check further_platforms
conformance_through_url java "${cases[@]}"
