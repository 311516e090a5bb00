package io.github.grapedb;

import java.util.List;

/** A part of the change feed of a collection.
 *
 *  @param commits   the commits, oldest first
 *  @param position  pass it to {@code o.position()} to continue after these commits */
public record Changes(List<Commit> commits, String position) {}
