package io.github.grapedb;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The native code of a platform. The jar has a folder for each, next to this class: {@code SYSTEM-CPU}, with the
 * suffix {@code -musl} for that C library. native/build.sh and native/add_platform.py use the same names.
 */
final class NativeFiles {
    private static final List<String> SYSTEMS = List.of("linux", "macos", "windows");
    private static final List<String> CPUS =
            List.of("aarch64", "amd64", "arm", "loongarch64", "ppc64le", "riscv64", "s390x", "x86");
    private static final Pattern MUSL = Pattern.compile("/ld-musl-|/libc\\.musl-|-linux-musl\\w*/libc\\.so");
    private static final String PREFIX = "grape-native";
    /** Another process has this long between extracting its files and loading them. */
    private static final long LEFTOVER_AGE_MS = 10 * 60 * 1000;

    private final String platform;
    private final String jni;
    /** What the native code needs, unless it contains the library or was built without SLEEF. */
    private final List<String> libraries;

    NativeFiles(String platform) {
        this.platform = platform;
        if (isWindows()) {
            jni = "grapejni.dll";
            libraries = List.of("grape.dll");
        } else if (platform.startsWith("macos")) {
            jni = "libgrapejni.dylib";
            libraries = List.of("libgrape.0.dylib");
        } else {
            jni = "libgrapejni.so";
            libraries = List.of("libsleef.so.3", "libgrape.so.0");
        }
    }

    /** Returns the files of this process's platform, or of the one in the property grape.platform. */
    static NativeFiles current() {
        String chosen = System.getProperty("grape.platform");
        return new NativeFiles(chosen != null ? chosen
                : platformOf(System.getProperty("os.name"), System.getProperty("os.arch"), mappedFiles()));
    }

    /** Detects musl by the files that this process has mapped, because a system can have both musl and glibc. */
    static String platformOf(String osName, String osArch, String mappedFiles) {
        String name = osName.toLowerCase(Locale.ROOT).replace(" ", "");
        String system = name.startsWith("windows") ? "windows" : name.matches("mac.*|darwin") ? "macos" : name;
        String cpu = switch (osArch) {
            case "x86_64" -> "amd64";
            case "arm64" -> "aarch64";
            case "aarch32" -> "arm";
            case "i386", "i686" -> "x86";
            default -> osArch;
        };
        return system + "-" + cpu + (MUSL.matcher(mappedFiles).find() ? "-musl" : "");
    }

    private static String mappedFiles() {
        try {
            return new String(Files.readAllBytes(Paths.get("/proc/self/maps")), StandardCharsets.ISO_8859_1);
        } catch (IOException | SecurityException error) { // Other systems have no such file.
            return "";
        }
    }

    /** Returns the platforms in the jar. A class loader cannot list a folder, so this tries their names. */
    static List<String> available() {
        List<String> found = new ArrayList<>();
        for (String system : SYSTEMS) {
            for (String cpu : CPUS) {
                for (String platform : List.of(system + "-" + cpu, system + "-" + cpu + "-musl")) {
                    if (new NativeFiles(platform).isInJar()) {
                        found.add(platform);
                    }
                }
            }
        }
        return found;
    }

    private boolean isInJar() {
        return NativeFiles.class.getResource(platform + "/" + jni) != null;
    }

    private boolean isWindows() {
        return platform.startsWith("windows");
    }

    @SuppressWarnings("restricted")
    void loadFrom(Path folder) {
        for (String name : libraries) {
            // Only Windows does not search the folder of the native code.
            if (isWindows() && Files.exists(folder.resolve(name))) {
                System.load(folder.resolve(name).toAbsolutePath().toString());
            }
        }
        System.load(folder.resolve(jni).toAbsolutePath().toString());
    }

    void loadFromJar() {
        if (!isInJar()) {
            // Code for glibc can run with gcompat, and earlier builds put code for musl into that folder too.
            NativeFiles other = new NativeFiles(platform.replaceFirst("-musl$", ""));
            if (other.isInJar()) {
                other.loadFromJar();
                return;
            }
            List<String> others = available();
            throw new UnsatisfiedLinkError("the package has no native code for " + platform + "; it has "
                    + (others.isEmpty() ? "none at all" : String.join(", ", others))
                    + ". Build the package on this platform, or set -Dgrape.lib.path to a folder with " + jni);
        }
        try {
            Path folder = Files.createTempDirectory(PREFIX);
            try {
                for (String name : libraries) {
                    extract(name, folder);
                }
                extract(jni, folder);
                loadFrom(folder);
            } finally { // Loaded libraries stay in memory.
                delete(folder.toFile());
            }
            if (isWindows()) {
                deleteLeftovers(folder.getParent().toFile());
            }
        } catch (IOException error) {
            throw new UncheckedIOException("cannot extract the native code to java.io.tmpdir; extract it "
                    + "from the jar, and set -Dgrape.lib.path=FOLDER", error);
        }
    }

    private void extract(String name, Path folder) throws IOException {
        try (InputStream in = NativeFiles.class.getResourceAsStream(platform + "/" + name)) {
            if (in != null) {
                Files.copy(in, folder.resolve(name));
            }
        }
    }

    /** Windows cannot delete a library while it is loaded, so each process deletes those of earlier ones. */
    void deleteLeftovers(File temporary) {
        File[] folders = temporary.listFiles((parent, name) -> name.matches(PREFIX + "\\d+"));
        for (File folder : folders == null ? new File[0] : folders) {
            if (folder.lastModified() < System.currentTimeMillis() - LEFTOVER_AGE_MS) {
                delete(folder);
            }
        }
    }

    /** Leaves the files that cannot be deleted. */
    private void delete(File folder) {
        new File(folder, jni).delete();
        for (String name : libraries) {
            new File(folder, name).delete();
        }
        folder.delete();
    }
}
