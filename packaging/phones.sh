#!/usr/bin/env bash
# Builds the packages for a phone in build/packages, and runs examples/c/first.c in an emulator. It has never run.
#
# usage: phones.sh android   on Linux with KVM, Maven, and Android's tools in ANDROID_HOME and ANDROID_NDK_HOME
#        phones.sh ios       on a Mac with Apple silicon and Xcode
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
out=$PWD/build/packages/${1:?android or ios}
work=$PWD/build/phones
mkdir -p "$out" "$work"

expect_results() {
    tr -d '\r' | diff <(printf '1 0.993884\n2 0.110432\n') -
}

# The image of the emulator is for x86-64, and translates programs for ARM.
android() {
    local image='system-images;android-34;google_apis;x86_64' cross=--cross-file=packaging/cross/android-arm64.txt
    PATH+=:$ANDROID_NDK_HOME/toolchains/llvm/prebuilt/linux-x86_64/bin:$ANDROID_HOME/cmdline-tools/latest/bin
    PATH+=:$ANDROID_HOME/emulator:$ANDROID_HOME/platform-tools
    python3 install.py --binding java --prefix "$out/jniLibs/arm64-v8a" "$cross"
    mvn --quiet --file bindings/java clean package -Dexec.skip -Dmaven.test.skip
    cp bindings/java/target/*.jar "$out"
    python3 install.py --prefix "$out/c" "$cross"
    aarch64-linux-android26-clang examples/c/first.c -I"$out/c/include" -L"$out/c/lib" -lgrape -o "$work/first"

    sdkmanager --install emulator platform-tools "$image" >/dev/null
    export ANDROID_AVD_HOME=$work
    avdmanager create avd --force --name grape --package "$image" <<<no
    emulator -avd grape -no-window -no-audio -no-snapshot >/dev/null &
    trap 'adb emu kill' EXIT
    # shellcheck disable=SC2016 # the shell of the emulator expands it
    timeout 600 adb wait-for-device shell 'until [ "$(getprop sys.boot_completed)" = 1 ]; do sleep 1; done'
    adb push "$work/first" "$out/c/lib/libgrape.so" /data/local/tmp
    adb shell 'cd /data/local/tmp && LD_LIBRARY_PATH=. ./first' | expect_results
}

ios() {
    local triple=arm64-apple-ios16.4-simulator
    python3 install.py --prefix "$out/device" --cross-file=packaging/cross/ios-arm64.txt
    sed -e "s/'iphoneos'/'iphonesimulator'/" -e "s/^triple = .*/triple = '$triple'/" packaging/cross/ios-arm64.txt \
        >"$work/simulator.txt"
    python3 install.py --prefix "$out/simulator" --cross-file="$work/simulator.txt"
    xcrun --sdk iphonesimulator clang -target "$triple" examples/c/first.c -I"$out/simulator/include" \
        "$out/simulator/lib/libgrape.a" -lc++ -o "$work/first"

    device=$(xcrun simctl create grape 'iPhone 16')
    trap 'xcrun simctl delete "$device"' EXIT
    xcrun simctl bootstatus "$device" -b
    xcrun simctl spawn "$device" "$work/first" | expect_results
}

case $1 in
    android) android ;;
    ios) ios ;;
    *) echo "phones.sh: unknown system '$1'; there are android and ios" >&2 && exit 2 ;;
esac
