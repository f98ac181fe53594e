package org.estafette.algorithm;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The members of the run, as the driver knows them.
 *
 * @param self the participant that receives this view
 * @param generation the server's generation: higher after each failover
 * @param live workers that can be reached
 */
public record View(PeerId self, int incarnation, long generation, SortedSet<PeerId> live) {
  public View {
    live = Collections.unmodifiableSortedSet(new TreeSet<>(live));
  }
}
