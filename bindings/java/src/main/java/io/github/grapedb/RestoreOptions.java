package io.github.grapedb;

/** The options of {@link Database#restore}. */
public final class RestoreOptions extends Message {
    RestoreOptions() {}

    /** Restores only this collection. */
    public RestoreOptions collection(String value) {
        set("collection", value);
        return this;
    }

    /** Its name in the database. */
    public RestoreOptions newName(String value) {
        set("new_name", value);
        return this;
    }

    /** Replaces collections that exist. Otherwise they are an error. */
    public RestoreOptions replace(boolean value) {
        set("replace", value);
        return this;
    }

    /** Only adds the points whose ids a collection lacks. */
    public RestoreOptions missing(boolean value) {
        set("missing", value);
        return this;
    }

    /** With {@link #missing}, only those that match. */
    public RestoreOptions filter(Filter value) {
        set("filter", value);
        return this;
    }

    /** The key of an encrypted source. */
    public RestoreOptions key(String value) {
        set("key", value);
        return this;
    }
}
