package io.github.grapedb;

/** Options of {@link Database#open}. */
public final class OpenOptions {
    private static final int MUST_EXIST = 1, IN_MEMORY = 2, NO_BACKGROUND = 4, NO_AUTOMATIC_INDEXES = 8,
            SHARED = 16, WARM_UP = 32, READ_ONLY = 64, LOW_PRIORITY = 128;

    private long flags = SHARED;
    private Durability durability = Durability.FULL;
    private long memoryBytesMax;
    private int threadsMax;
    private int waitingMax;
    private int buildThreadsMax;
    private String key;
    private String archive;

    OpenOptions() {}

    private OpenOptions flag(int flag, boolean value) {
        flags = value ? flags | flag : flags & ~flag;
        return this;
    }

    /** With {@code false}, opening fails if there is no database. Default: create it. */
    public OpenOptions create(boolean value) {
        return flag(MUST_EXIST, !value);
    }

    /** With {@code false}, opening fails if the database is open elsewhere. Default: several processes can
     *  use it at the same time. */
    public OpenOptions shared(boolean value) {
        return flag(SHARED, value);
    }

    /** With {@code false}, files are only written by {@code flush()} and {@code optimize()}. */
    public OpenOptions background(boolean value) {
        return flag(NO_BACKGROUND, !value);
    }

    /** With {@code false}, no payload indexes are created for frequent filters. */
    public OpenOptions automaticIndexes(boolean value) {
        return flag(NO_AUTOMATIC_INDEXES, !value);
    }

    /** When writes are on disk. Default: before the call returns. */
    public OpenOptions durability(Durability value) {
        durability = value;
        return this;
    }

    /** Limits the memory that the database uses, to at least 16 MiB. Default: no limit. */
    public OpenOptions memoryBytesMax(long value) {
        memoryBytesMax = value;
        return this;
    }

    /** Threads for asynchronous calls. Default: one for each core. */
    public OpenOptions threadsMax(int value) {
        threadsMax = value;
        return this;
    }

    /** With {@code true}, background work gives way to other threads. */
    public OpenOptions lowPriority(boolean value) {
        return flag(LOW_PRIORITY, value);
    }

    /** Threads that build an index for {@code optimize()}. Default: one for each core. */
    public OpenOptions buildThreadsMax(int value) {
        buildThreadsMax = value;
        return this;
    }

    /** How many asynchronous calls can wait; further ones fail. Default: a million. */
    public OpenOptions waitingMax(int value) {
        waitingMax = value;
        return this;
    }

    /** Encrypts a new database, or opens an encrypted one: {@code "passphrase:TEXT"}, {@code "file:PATH"} or
     *  {@code "pkcs11:..."}; see docs/encryption.md. With a missing or wrong key, opening fails with
     *  {@code KEY}. Default: null, no encryption. */
    public OpenOptions key(String value) {
        key = value;
        return this;
    }

    /** A folder or {@code "s3://bucket/folder"} that gets all changes, so that any moment can be restored.
     *  As the path, such an address opens the archive for reading; see docs/archive.md. Default: null, none. */
    public OpenOptions archive(String value) {
        archive = value;
        return this;
    }

    /** With {@code true}, opening reads all collections, so that the first searches are fast. */
    public OpenOptions warmUp(boolean value) {
        return flag(WARM_UP, value);
    }

    /**
     * With {@code true}, nothing is written, so the directory may be read-only.
     * Many processes can do this at once, but none can open the database for writing meanwhile.
     */
    public OpenOptions readOnly(boolean value) {
        return flag(READ_ONLY, value);
    }

    /** @param path  null: in memory */
    Session open(String path) {
        if (path == null) {
            flag(IN_MEMORY, true).flag(SHARED, false);
        }
        long db = Native.open(Native.argument(path == null ? "" : path), flags, durability.level, durability.delayMs,
                threadsMax, waitingMax != 0 ? waitingMax : 1_000_000, memoryBytesMax, Native.optionalArgument(key),
                buildThreadsMax, Native.optionalArgument(archive));
        return new Session(new Connection(db), 0);
    }
}
