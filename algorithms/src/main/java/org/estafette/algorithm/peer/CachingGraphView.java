package org.estafette.algorithm.peer;

import java.util.SortedSet;
import java.util.TreeSet;
import org.estafette.algorithm.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * Caches the graph of the latest live set. The graph depends only on that set, so races are
 * harmless.
 *
 * @param <G> the subclass's representation of a graph
 */
abstract class CachingGraphView<G> implements GraphView {
  private record Cached<T>(SortedSet<PeerId> live, T graph) {}

  private volatile @Nullable Cached<G> cached;

  abstract G build(SortedSet<PeerId> live);

  final G graph(SortedSet<PeerId> live) {
    return lookUp(live).graph;
  }

  @Override
  public final SortedSet<PeerId> shared(SortedSet<PeerId> live) {
    return lookUp(live).live;
  }

  private Cached<G> lookUp(SortedSet<PeerId> live) {
    Cached<G> last = cached;
    if (last == null || last.live != live && !last.live.equals(live)) {
      last = new Cached<>(new TreeSet<>(live), build(live));
      cached = last;
    }
    return last;
  }
}
