package io.github.grapedb;

import java.util.List;

/** The result of {@link Database#restore}.
 *
 *  @param collections  their names in the database
 *  @param points       the number of restored points */
public record Restored(List<String> collections, long points) {}
