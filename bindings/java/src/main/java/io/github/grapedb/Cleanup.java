package io.github.grapedb;

import java.lang.ref.PhantomReference;
import java.lang.ref.ReferenceQueue;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/** Runs an action when an object is no longer used. Replaces Cleaner, which Android 8 lacks. */
final class Cleanup extends PhantomReference<Object> {
    private static final ReferenceQueue<Object> DUE = new ReferenceQueue<>();
    /** The garbage collector reports only references that are still in use themselves. */
    private static final Set<Cleanup> WAITING = Collections.synchronizedSet(new HashSet<>());

    static {
        Thread thread = new Thread(Cleanup::serve, "grape-cleanup");
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        thread.start();
    }

    private final Runnable action;

    private Cleanup(Object object, Runnable action) {
        super(object, DUE);
        this.action = action;
    }

    /** @param action  must not refer to the object */
    static void register(Object object, Runnable action) {
        WAITING.add(new Cleanup(object, action));
    }

    private static void serve() {
        while (true) {
            try {
                Cleanup next = (Cleanup) DUE.remove();
                WAITING.remove(next);
                next.action.run();
            } catch (Throwable ignored) {
                // No caller could handle it, and later actions must still run.
            }
        }
    }
}
