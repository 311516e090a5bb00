#!/usr/bin/env bash
# Copies the library into the folder of a package, as libgrape.so.0, and with it the SLEEF that it loads, if any.
# Prints the linker's arguments for native code in that folder, one on each line.
#
# usage: copy_libraries.sh LIBRARY FOLDER
set -euo pipefail

sleef=$(ldd "$1" | sed -n 's/^\s*libsleef\.so\.3 => //p' | sed 's/ (0x.*//')
if [ "$sleef" = "not found" ]; then
    echo "$1 needs libsleef.so.3, which is not installed" >&2
    exit 1
fi
cp -L "$1" "$2/libgrape.so.0"
rm -f "$2/libsleef.so.3"
printf '%s\n' "$2/libgrape.so.0" "-Wl,-rpath,\$ORIGIN"
# A package must also load where the system's libstdc++ is older than the compiler.
printf '%s\n' -static-libstdc++ -Wl,--exclude-libs,libstdc++.a
if [ -n "$sleef" ]; then
    cp -L "$sleef" "$2/libsleef.so.3"
    # $ORIGIN applies only to the libraries that the native code itself names.
    printf '%s\n' -Wl,--push-state,--no-as-needed "$2/libsleef.so.3" -Wl,--pop-state
fi
