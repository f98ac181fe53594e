package org.estafette.training.monitor;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Which participants exchange with each other now.
 *
 * @param kind "server" for a run with a server, else the name of the graph
 * @param generation of the graph, or the server's fencing generation
 * @param nodes the server, if there is one, and every worker that ever took part
 * @param links between live nodes
 */
public record TopologyStatus(
    String kind,
    @JsonProperty("epoch") long generation,
    List<Node> nodes,
    List<Link> links,
    boolean directed) {
  private static final String SERVER = "server";

  /**
   * @param id "server" or the worker's slot, "worker-3"
   * @param address of its node, {@code host:port}
   * @param up whether it takes part now
   */
  public record Node(String id, String address, boolean up) {}

  /** A link, from an {@code id} to another. */
  public record Link(String from, String to) {}

  /** Derives the current topology from the workers' reports. */
  static TopologyStatus of(
      LiveRun.Identity identity,
      String kind,
      long generation,
      String server,
      Map<String, WorkerStatistics> workers,
      Map<String, List<String>> neighbours) {
    List<Node> nodes = new ArrayList<>();
    SequencedSet<Link> links = new LinkedHashSet<>();
    boolean star = identity.topology().equals(SERVER);
    if (star) {
      nodes.add(new Node(SERVER, server, true));
    }
    workers.forEach((worker, statistics) -> {
      nodes.add(new Node(worker, statistics.node(), statistics.live()));
      if (star && statistics.live()) {
        // A worker of a subserver has that server as its only neighbour.
        neighbours
            .getOrDefault(worker, List.of(SERVER))
            .forEach(to -> links.add(new Link(worker, to)));
      }
    });
    if (!star) {
      neighbours.forEach((worker, with) ->
          with.stream()
              .filter(other -> live(workers, worker) && live(workers, other))
              .map(other -> link(worker, other, identity.directed()))
              .forEach(links::add));
    }
    return new TopologyStatus(kind, generation, nodes, List.copyOf(links), identity.directed());
  }

  private static boolean live(Map<String, WorkerStatistics> workers, String worker) {
    WorkerStatistics statistics = workers.get(worker);
    return statistics != null && statistics.live();
  }

  /** Both ends report an undirected link; ordering them makes the two reports equal. */
  private static Link link(String from, String to, boolean directed) {
    boolean swap = !directed && LiveRun.BY_SLOT.compare(from, to) > 0;
    return swap ? new Link(to, from) : new Link(from, to);
  }
}
