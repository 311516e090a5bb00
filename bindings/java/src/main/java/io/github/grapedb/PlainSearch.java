package io.github.grapedb;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;

/** Sends a search for a dense vector as FlatBuffers, which are quicker to write and read than JSON. */
final class PlainSearch {
    private static final Set<String> MEMBERS = Set.of("collection_name", "query", "using", "filter", "limit",
            "offset", "with_payload");

    private PlainSearch() {}

    /** Returns null if the search has other members. */
    static Object run(long db, Map<String, Object> members, long transaction) {
        if (!MEMBERS.containsAll(members.keySet())
                || !(members.get("query") instanceof Vector query && query.json instanceof Blobs.Rows rows)
                || !(members.get("with_payload") instanceof Boolean payload)) {
            return null;
        }
        byte[] name = bytes(members.get("collection_name"));
        byte[] using = bytes(members.getOrDefault("using", ""));
        long limit = (Long) members.getOrDefault("limit", 10L);
        long offset = (Long) members.getOrDefault("offset", 0L);
        if (rows.kind() != Blobs.Kind.SINGLE || rows.vectors()[0] == null || name == null || using == null
                || name.length == 0 || limit < 1 || offset < 0) {
            return null;
        }
        byte[] filter = members.get("filter") instanceof Filter given ? new Json().write(given).bytes() : null;
        Object hits = Native.search(db, transaction, name, rows.vectors()[0], using.length == 0 ? null : using,
                filter, limit, offset, payload);
        return hits instanceof long[] table ? new Object[] {columns(table)} : hits;
    }

    /** The table has the id, the version and the bits of the score of each hit. */
    private static Columns columns(long[] table) {
        long[] ids = new long[table.length / 3];
        long[] versions = new long[ids.length];
        float[] scores = new float[ids.length];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = table[3 * i];
            versions[i] = table[3 * i + 1];
            scores[i] = Float.intBitsToFloat((int) table[3 * i + 2]);
        }
        return new Columns(ids, null, null, versions, scores, null, null, null, null, null, null);
    }

    /** Returns null for null, and if UTF-8 may have changed the text: unpaired surrogates become question marks. */
    private static byte[] bytes(Object value) {
        byte[] bytes = value instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : null;
        return bytes != null && new String(bytes, StandardCharsets.UTF_8).equals(value) ? bytes : null;
    }
}
