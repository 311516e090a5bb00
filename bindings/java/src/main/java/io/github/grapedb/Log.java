package io.github.grapedb;

import java.lang.reflect.Method;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Receives the messages of the library. */
interface Log {
    /** @param level  0: error, 1: warning, 2: information, 3: for debugging */
    void write(int level, String message);

    /** Returns the System.Logger with this name. Android lacks it, and writes java.util.logging to its log. */
    static Log named(String name) {
        try {
            return system(name);
        } catch (ReflectiveOperationException absent) {
            return logging(name);
        }
    }

    private static Log system(String name) throws ReflectiveOperationException {
        Class<?> type = Class.forName("java.lang.System$Logger$Level");
        Object[] levels = new Object[4];
        for (int i = 0; i < levels.length; i++) {
            levels[i] = type.getField(List.of("ERROR", "WARNING", "INFO", "DEBUG").get(i)).get(null);
        }
        Method log = Class.forName("java.lang.System$Logger").getMethod("log", type, String.class);
        Object logger = System.class.getMethod("getLogger", String.class).invoke(null, name);
        return (level, message) -> {
            try {
                log.invoke(logger, levels[level], message);
            } catch (ReflectiveOperationException error) {
                throw new IllegalStateException("the logger has failed", error);
            }
        };
    }

    static Log logging(String name) {
        Logger logger = Logger.getLogger(name);
        Level[] levels = {Level.SEVERE, Level.WARNING, Level.INFO, Level.FINE};
        return (level, message) -> logger.log(levels[level], message);
    }
}
