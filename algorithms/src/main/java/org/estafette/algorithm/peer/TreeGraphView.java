package org.estafette.algorithm.peer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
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
    List<RelayTree> trees = graph(live);
    List<List<PeerId>> partners = new ArrayList<>();
    SortedSet<PeerId> all = new TreeSet<>();
    for (RelayTree tree : trees) {
      List<PeerId> here = new ArrayList<>();
      for (int slot : tree.neighbours(self.slot())) {
        here.add(PeerId.worker(slot));
      }
      partners.add(here);
      all.addAll(here);
    }
    List<PeerId> neighbours = List.copyOf(all);
    List<Double> ones = Collections.nCopies(neighbours.size(), 1.0);
    return new Neighbourhood(
        self,
        live.size(),
        neighbours,
        neighbours,
        1,
        ones,
        ones,
        trees.size() == 1 ? List.of() : partners);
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
