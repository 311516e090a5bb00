package io.github.grapedb;

import java.util.List;

/** A commit in the change feed of a collection.
 *
 *  @param version        the version of the collection that the commit created
 *  @param commit         its number in the database
 *  @param upserted       the ids of the points that were inserted, or whose payload or vectors were written
 *  @param deleted        the ids of the points that were deleted
 *  @param vectorDeleted  whether a named vector was deleted from all points; they are not listed
 *  @param complete       false if the commit has more ids than {@code limit} allowed; the next call continues it */
public record Commit(long version, long commit, List<?> upserted, List<?> deleted, boolean vectorDeleted,
        boolean complete) {}
