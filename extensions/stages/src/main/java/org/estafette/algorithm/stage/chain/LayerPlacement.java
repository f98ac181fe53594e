package org.estafette.algorithm.stage.chain;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.notice.Require;
import org.jspecify.annotations.Nullable;

/**
 * Decides which hosts form a chain, in which order, and which layers each of them has. A pipeline
 * is as fast as its slowest stage or link, so that one is made as fast as the hosts' memory allows.
 *
 * <p>The output layer counts too, and can cost as much as several blocks.
 */
public final class LayerPlacement {
  /** Up to this many orders of hosts are all tried. */
  private static final int ALL_ORDERS = 720;

  /** Recomputing adds a forward pass to the two or three that a stage takes anyway. */
  private static final double RECOMPUTING = 1.4;

  /**
   * Layers move only if that speeds the chain up by more than this factor, as their weights may
   * have to be fetched.
   */
  private static final double WORTH_MOVING = 1.25;

  /**
   * A machine that can be a stage.
   *
   * @param id its number in the run
   * @param speed work per second
   * @param memory bytes that it has for a stage
   * @param held the layers that it has already; null for none
   */
  public record Host(int id, double speed, long memory, @Nullable LayerRange held) {
    /**
     * @throws IllegalArgumentException if the speed is not a positive number
     */
    public Host {
      Require.argument(speed > 0 && Double.isFinite(speed), "speed=%s (expected > 0)", speed);
    }
  }

  /**
   * What one host has.
   *
   * @param recompute whether it has to compute activations again, for lack of memory
   * @param memory bytes that it needs
   * @param seconds that it computes for one token
   * @param full whether it has no memory for a further block
   */
  public record Share(
      Host host, LayerRange layers, boolean recompute, long memory, double seconds, boolean full) {}

  /**
   * A chain, from its first stage to its last.
   *
   * @param linkSeconds that its slowest link needs for one token
   */
  public record Chain(List<Share> shares, double linkSeconds) {
    /** The seconds that its slowest stage computes for one token. */
    public double computeSeconds() {
      return shares.stream().mapToDouble(Share::seconds).max().orElseThrow();
    }

    /** Whether any stage is so short of memory that it computes its activations again. */
    public boolean recomputes() {
      return shares.stream().anyMatch(Share::recompute);
    }

    /** The seconds for one token while the pipeline is full. */
    public double seconds() {
      return Math.max(computeSeconds(), linkSeconds);
    }

    private double cost() {
      long moved = shares.stream().filter(s -> !s.layers().equals(s.host().held())).count();
      // A replacement has to get its layers in any case.
      return seconds() * Math.pow(WORTH_MOVING, Math.min(moved, 2));
    }
  }

  private final LayerCosts costs;
  private final ToDoubleBiFunction<Host, Host> links;

  /**
   * @param links bytes per second between two hosts, in the slower direction; 0 if they cannot
   *     reach each other
   */
  public LayerPlacement(LayerCosts costs, ToDoubleBiFunction<Host, Host> links) {
    this.costs = costs;
    this.links = links;
  }

  /** The fastest chain of that many of the hosts; empty if there are too few, or none fits. */
  public Optional<Chain> place(List<Host> hosts, int stages) {
    List<Chain> chains = new ArrayList<>();
    best(hosts, stages, this::balanced).ifPresent(chains::add);
    List<LayerRange> held = heldRanges(hosts);
    if (held.size() == stages) {
      place(hosts, held).ifPresent(chains::add);
    }
    return chains.stream().min(Comparator.comparingDouble(Chain::cost));
  }

  /** The fastest chain with these ranges, which must follow each other and cover the model. */
  public Optional<Chain> place(List<Host> hosts, List<LayerRange> ranges) {
    return best(hosts, ranges.size(), order -> chain(order, ranges));
  }

  /** The fastest of the shortest chains that fit, which may be a single host. */
  public Optional<Chain> shortest(List<Host> hosts) {
    return IntStream.rangeClosed(1, hosts.size())
        .mapToObj(stages -> place(hosts, stages))
        .flatMap(Optional::stream)
        .findFirst();
  }

  /**
   * The bytes that one more host would need for the model to fit on it and all of these. It is
   * meant for telling users what a run waits for, and may be somewhat more than the least.
   */
  public long missing(List<Host> hosts) {
    int layers = costs.layers();
    List<Host> order =
        hosts.stream()
            .sorted(Comparator.comparingLong(Host::memory).reversed())
            .limit(layers - 1)
            .toList();
    int stages = order.size() + 1;
    int first = 0;
    for (int stage = 0; stage < order.size(); stage++) {
      int end = furthest(order.get(stage), first, layers - (stages - 1 - stage), stage, stages);
      if (end == first) {
        return missing(order.subList(0, stage)); // It and the smaller ones are of no use.
      }
      first = end;
    }
    return least(new LayerRange(first, layers), stages - 1, stages);
  }

  /** The ranges that the hosts hold, and one for each gap, as after the loss of a stage. */
  private List<LayerRange> heldRanges(List<Host> hosts) {
    List<LayerRange> held =
        hosts.stream()
            .flatMap(host -> Stream.ofNullable(host.held()))
            .sorted(Comparator.comparingInt(LayerRange::first))
            .toList();
    List<LayerRange> ranges = new ArrayList<>();
    int first = 0;
    for (LayerRange range : held) {
      int end = range.first();
      if (end > first) {
        ranges.add(new LayerRange(first, end));
      }
      if (end >= first) {
        ranges.add(range);
        first = range.end();
      }
    }
    if (first < costs.layers()) {
      ranges.add(new LayerRange(first, costs.layers()));
    }
    return ranges;
  }

  private Optional<Chain> best(
      List<Host> hosts, int stages, Function<List<Host>, Optional<Chain>> divide) {
    if (stages > hosts.size() || stages > costs.layers()) {
      return Optional.empty();
    }
    return orders(hosts, stages).stream()
        .map(divide)
        .flatMap(Optional::stream)
        .filter(chain -> Double.isFinite(chain.linkSeconds()))
        .min(Comparator.comparingDouble(Chain::cost).thenComparingDouble(Chain::computeSeconds));
  }

  private List<List<Host>> orders(List<Host> hosts, int stages) {
    double count = 1;
    for (int i = 0; i < stages; i++) {
      count *= hosts.size() - i;
    }
    List<List<Host>> orders = new ArrayList<>();
    if (count <= ALL_ORDERS) {
      extend(List.of(), hosts, stages, orders);
      return orders;
    }
    Comparator<Host> fastest = Comparator.comparingDouble(Host::speed).reversed();
    Comparator<Host> largest = Comparator.comparingLong(Host::memory).reversed();
    Comparator<Host> asHeld =
        Comparator.comparingInt(h -> h.held() == null ? costs.layers() : h.held().first());
    for (Comparator<Host> preferred : List.of(fastest, largest, asHeld)) {
      List<Host> chosen = hosts.stream().sorted(preferred).limit(stages).toList();
      orders.add(chosen);
      chosen.forEach(first -> orders.add(byFastestLinks(first, chosen)));
    }
    return orders;
  }

  private static void extend(List<Host> begun, List<Host> all, int length, List<List<Host>> into) {
    if (begun.size() == length) {
      into.add(begun);
      return;
    }
    for (Host host : all) {
      if (!begun.contains(host)) {
        List<Host> longer = new ArrayList<>(begun);
        longer.add(host);
        extend(longer, all, length, into);
      }
    }
  }

  private List<Host> byFastestLinks(Host first, List<Host> all) {
    List<Host> order = new ArrayList<>(List.of(first));
    while (order.size() < all.size()) {
      order.add(
          all.stream()
              .filter(host -> !order.contains(host))
              .max(Comparator.comparingDouble(host -> links.applyAsDouble(order.getLast(), host)))
              .orElseThrow());
    }
    return order;
  }

  /** The best division of the first layers among the first stages. */
  private record Prefix(List<LayerRange> ranges, double slowest, double squares) {
    /**
     * Among divisions with the same slowest stage, the sum of squares prefers the most even one.
     */
    boolean beats(@Nullable Prefix other) {
      return other == null
          || slowest < other.slowest
          || (slowest == other.slowest && squares < other.squares);
    }
  }

  /** Divides the layers among hosts in this order, by dynamic programming over the stages. */
  private Optional<Chain> balanced(List<Host> order) {
    int layers = costs.layers();
    int stages = order.size();
    @Nullable Prefix[] upTo = new Prefix[layers + 1];
    upTo[0] = new Prefix(List.of(), 0, 0);
    for (int stage = 0; stage < stages; stage++) {
      int after = stages - 1 - stage;
      @Nullable Prefix[] next = new Prefix[layers + 1];
      for (int first = 0; first < layers; first++) {
        Prefix before = upTo[first];
        for (int end = after == 0 ? layers : first + 1;
            before != null && end <= layers - after;
            end++) {
          LayerRange range = new LayerRange(first, end);
          Host host = order.get(stage);
          if (least(range, stage, stages) > host.memory()) {
            break;
          }
          double seconds = seconds(host, range, recomputes(host, range, stage, stages));
          Prefix longer =
              new Prefix(
                  new ArrayList<>(before.ranges),
                  Math.max(before.slowest, seconds),
                  before.squares + seconds * seconds);
          longer.ranges.add(range);
          if (longer.beats(next[end])) {
            next[end] = longer;
          }
        }
      }
      upTo = next;
    }
    Prefix all = upTo[layers];
    return all == null ? Optional.empty() : chain(order, all.ranges);
  }

  private Optional<Chain> chain(List<Host> order, List<LayerRange> ranges) {
    int stages = order.size();
    List<Share> shares = new ArrayList<>();
    double linkSeconds = 0;
    for (int stage = 0; stage < stages; stage++) {
      Host host = order.get(stage);
      LayerRange range = ranges.get(stage);
      if (least(range, stage, stages) > host.memory()) {
        return Optional.empty();
      }
      boolean recompute = recomputes(host, range, stage, stages);
      shares.add(
          new Share(
              host,
              range,
              recompute,
              costs.memory(range, stage, stages, recompute),
              seconds(host, range, recompute),
              stages > 1 && least(grown(range), stage, stages) > host.memory()));
      // A stage in the middle sends to both of its neighbours, over the same line.
      double sending = 0;
      for (int other : new int[] {stage - 1, stage + 1}) {
        if (other >= 0 && other < stages) {
          sending += costs.boundaryBytes() / links.applyAsDouble(host, order.get(other));
        }
      }
      linkSeconds = Math.max(linkSeconds, sending);
    }
    return Optional.of(new Chain(List.copyOf(shares), linkSeconds));
  }

  private LayerRange grown(LayerRange range) {
    return range.end() < costs.layers()
        ? new LayerRange(range.first(), range.end() + 1)
        : new LayerRange(range.first() - 1, range.end());
  }

  /** The end of the longest range from {@code first} that a host can hold. */
  private int furthest(Host host, int first, int limit, int stage, int stages) {
    int end = first;
    while (end < limit && least(new LayerRange(first, end + 1), stage, stages) <= host.memory()) {
      end++;
    }
    return end;
  }

  private double seconds(Host host, LayerRange range, boolean recompute) {
    return costs.work(range) * (recompute ? RECOMPUTING : 1) / host.speed();
  }

  private boolean recomputes(Host host, LayerRange range, int stage, int stages) {
    return costs.memory(range, stage, stages, false) > host.memory();
  }

  private long least(LayerRange range, int stage, int stages) {
    return Math.min(
        costs.memory(range, stage, stages, false), costs.memory(range, stage, stages, true));
  }
}
