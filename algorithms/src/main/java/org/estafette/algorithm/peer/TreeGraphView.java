package org.estafette.algorithm.peer;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import org.estafette.algorithm.PeerId;
import org.estafette.topology.RelayTree;
import org.estafette.topology.TreeRepair;

/**
 * One relay tree, or two with a part each. The tree of a live set is the original tree without the
 * nodes that are not live, whose children are adopted by their grandparents, and with new nodes
 * attached in the order of their slots. A worker that comes back gets its old place.
 */
final class TreeGraphView extends CachingGraphView<List<RelayTree>> {

  private final List<RelayTree> first;

  TreeGraphView(List<RelayTree> first) {
    this.first = List.copyOf(first);
  }

  @Override
  public Neighbourhood around(PeerId self, SortedSet<PeerId> live, long round, int exchange) {
    List<List<PeerId>> partners =
        graph(live).stream()
            .map(tree ->
                Arrays.stream(tree.neighbours(self.slot())).mapToObj(PeerId::worker).toList())
            .toList();
    List<PeerId> all = partners.stream().flatMap(List::stream).distinct().sorted().toList();
    List<Double> ones = Collections.nCopies(all.size(), 1.0);
    return new Neighbourhood(
        self, live.size(), all, all, 1, ones, ones, partners.size() == 1 ? List.of() : partners);
  }

  @Override
  List<RelayTree> build(SortedSet<PeerId> live) {
    return first.stream().map(tree -> repaired(tree, live)).toList();
  }

  static RelayTree repaired(RelayTree tree, SortedSet<PeerId> live) {
    RelayTree now = tree;
    // Newcomers are added first, so that the last original node can be removed.
    for (PeerId p : live) {
      if (!now.contains(p.slot())) {
        now = TreeRepair.attach(now, p.slot());
      }
    }
    for (int slot : tree.nodes()) {
      if (!live.contains(PeerId.worker(slot))) {
        now = TreeRepair.remove(now, slot);
      }
    }
    return now;
  }
}
