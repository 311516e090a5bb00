package io.github.grapedb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on a JDK what differs on Android. */
class AndroidTest {
    @Test
    void bothKindsOfLogsGetAllLevels() {
        Logger logger = Logger.getLogger("test"); // also the default backend of System.Logger
        logger.setLevel(Level.ALL);
        Log system = Log.named("test"), logging = Log.logging("test");
        assertNotEquals(logging.getClass(), system.getClass());
        for (Log log : List.of(system, logging)) {
            List<String> lines = new ArrayList<>();
            logger.setFilter(record -> !lines.add(record.getLevel() + " " + record.getMessage()));
            for (int level = 0; level < 4; level++) {
                log.write(level, "m" + level);
            }
            assertEquals(List.of("SEVERE m0", "WARNING m1", "INFO m2", "FINE m3"), lines);
        }
    }

    @Test
    void nativeCodeComesFromTheLibraryPath(@TempDir Path empty) throws IOException {
        Path folder = Path.of("target/classes/io/github/grapedb/linux-" + System.getProperty("os.arch"));
        String output = runAsAndroid(folder.toAbsolutePath());
        assertTrue(output.endsWith("collections: []\n"), output);
        output = runAsAndroid(empty);
        assertTrue(output.contains("no grapejni in java.library.path"), output);
    }

    private static String runAsAndroid(Path libraries) throws IOException {
        Process process = new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-cp",
                "target/classes:target/test-classes", "-Djava.library.path=" + libraries, App.class.getName())
                .redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    static final class App {
        public static void main(String[] arguments) {
            System.setProperty("java.vm.name", "Dalvik");
            try (Database db = Database.inMemory()) {
                System.out.println("collections: " + db.collections());
            }
        }
    }
}
