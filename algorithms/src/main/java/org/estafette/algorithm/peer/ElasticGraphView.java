package org.estafette.algorithm.peer;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.estafette.algorithm.PeerId;

/**
 * A graph that is built anew for the live workers, in the order of their slots. A repaired graph
 * would mix poorly once most of its workers are missing, or many have been added.
 */
final class ElasticGraphView extends CachingGraphView<Optional<ElasticGraphView.Ranked>> {
  record Ranked(List<PeerId> workers, SortedSet<PeerId> ranks, GraphView view) {
    List<PeerId> at(List<PeerId> some) {
      return some.stream().map(rank -> workers.get(rank.slot())).toList();
    }
  }

  private final IntFunction<Optional<GraphView>> ofSize;
  private final GraphView otherwise;

  ElasticGraphView(IntFunction<Optional<GraphView>> ofSize, GraphView otherwise) {
    this.ofSize = ofSize;
    this.otherwise = otherwise;
  }

  @Override
  Optional<Ranked> build(SortedSet<PeerId> live) {
    SortedSet<PeerId> ranks =
        new TreeSet<>(IntStream.range(0, live.size()).mapToObj(PeerId::worker).toList());
    return ofSize.apply(live.size()).map(view -> new Ranked(List.copyOf(live), ranks, view));
  }

  @Override
  public boolean varying() {
    return otherwise.varying();
  }

  @Override
  public Neighbourhood around(PeerId self, SortedSet<PeerId> live, long round, int exchange) {
    Ranked graph = graph(live).orElse(null);
    if (graph == null) {
      return otherwise.around(self, live, round, exchange);
    }
    PeerId rank = PeerId.worker(Collections.binarySearch(graph.workers(), self));
    Neighbourhood n = graph.view().around(rank, graph.ranks(), round, exchange);
    return new Neighbourhood(
        self,
        n.workers(),
        graph.at(n.to()),
        graph.at(n.from()),
        n.selfWeight(),
        n.fromWeights(),
        n.toWeights(),
        n.partners().stream().map(graph::at).toList());
  }
}
