package org.estafette.actor.stage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.estafette.algorithm.stage.chain.LayerPlacement;
import org.estafette.algorithm.stage.chain.LayerPlacement.Chain;
import org.estafette.algorithm.stage.chain.LayerPlacement.Host;
import org.estafette.algorithm.stage.chain.LayerPlacement.Share;
import org.estafette.cache.Sizes;
import org.estafette.training.feature.stages.StagesSection;

/**
 * Decides which hosts form chains, and when. A new run waits for as many hosts as were asked for.
 * The survivors of a chain wait a little for a replacement, and then go on without it if the layers
 * fit. Times are in seconds.
 */
final class ChainRoster {
  sealed interface Action {}

  /** These hosts are a chain from now on. */
  record Form(int chain, Chain placed) implements Action {}

  /** The chain is to end after its round, because there are hosts for a longer one. */
  record Retire(int chain) implements Action {}

  private final StagesSection wanted;
  private final LayerPlacement placement;
  private final double patience;
  private final Map<Integer, Host> free = new TreeMap<>();
  private final Map<Integer, List<Host>> chains = new TreeMap<>();
  private final Set<Integer> retiring = new HashSet<>();

  /** Chains that have lost a host, and are about to end. */
  private final Set<Integer> broken = new HashSet<>();

  /** Free hosts whose chain has ended, and until when they wait for a replacement. */
  private final Map<Integer, Double> survivors = new HashMap<>();

  private boolean anyFormed;

  /**
   * @param patience for how long the survivors of a chain wait for a replacement
   */
  ChainRoster(StagesSection wanted, LayerPlacement placement, double patience) {
    this.wanted = wanted;
    this.placement = placement;
    this.patience = patience;
  }

  /** A host is ready. One that has layers has been in a chain, perhaps under another server. */
  void joined(Host host, double now) {
    free.put(host.id(), host);
    if (host.held() != null) {
      survivors.put(host.id(), now + patience);
    }
  }

  /** A host is gone. Its chain stays until it has {@link #ended}. */
  void lost(int host) {
    free.remove(host);
    survivors.remove(host);
    chains.forEach((chain, members) -> {
      if (members.removeIf(h -> h.id() == host)) {
        broken.add(chain);
      }
    });
  }

  /** A chain's worker has ended, which frees its hosts. */
  void ended(int chain, double now) {
    boolean planned = retiring.remove(chain);
    double until = broken.remove(chain) || !planned ? now + patience : now;
    for (Host host : Objects.requireNonNull(chains.remove(chain))) {
      free.put(host.id(), host);
      survivors.put(host.id(), until);
    }
  }

  /** When a survivor's wait ends next; infinite if none waits. */
  double nextDeadline(double now) {
    return survivors.values().stream()
        .filter(until -> until > now)
        .min(Comparator.naturalOrder())
        .orElse(Double.POSITIVE_INFINITY);
  }

  /** Whether no chain is about to end. */
  boolean settled() {
    return retiring.isEmpty() && broken.isEmpty();
  }

  private List<Host> free() {
    return List.copyOf(free.values());
  }

  /** Returns the actions that are due, and updates the roster as if they were done. */
  List<Action> decide(double now) {
    List<Action> actions = new ArrayList<>();
    while (retiring.isEmpty()) {
      Optional<Integer> shortOne = extendable();
      // Survivors come first: their chain stands still, whereas a short one trains.
      Optional<Chain> chain =
          shortOne.isEmpty() || !survivors.isEmpty() ? complete() : Optional.empty();
      if (chain.isEmpty() && shortOne.isEmpty() && waitIsOver(now)) {
        chain = longest(free(), 1).or(() -> placement.shortest(free()));
      }
      if (chain.isPresent()) {
        actions.add(form(chain.get()));
      } else if (shortOne.isPresent()) {
        retiring.add(shortOne.get());
        actions.add(new Retire(shortOne.get()));
      } else {
        break;
      }
    }
    return actions;
  }

  private boolean waitIsOver(double now) {
    return wanted.fixed() && survivors.values().stream().anyMatch(until -> until <= now);
  }

  private Optional<Chain> complete() {
    return wanted.fixed() ? place(free(), wanted.count()) : placement.shortest(free());
  }

  /** A chain that is shorter than it should be, and that the free hosts would make longer. */
  private Optional<Integer> extendable() {
    return chains.entrySet().stream()
        .filter(e -> !free.isEmpty() && !broken.contains(e.getKey()))
        .filter(e -> e.getValue().size() < wanted.count())
        .filter(e -> {
          List<Host> all = Stream.concat(e.getValue().stream(), free.values().stream()).toList();
          return longest(all, e.getValue().size() + 1).isPresent();
        })
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private Optional<Chain> longest(List<Host> hosts, int least) {
    for (int stages = Math.min(wanted.count(), hosts.size()); stages >= least; stages--) {
      Optional<Chain> chain = place(hosts, stages);
      if (chain.isPresent()) {
        return chain;
      }
    }
    return Optional.empty();
  }

  private Optional<Chain> place(List<Host> hosts, int stages) {
    return stages == wanted.layers().size()
        ? placement.place(hosts, wanted.layers())
        : placement.place(hosts, stages);
  }

  /** The lowest free number, so that a chain that is formed anew has the same worker. */
  private Form form(Chain placed) {
    int number = 0;
    while (chains.containsKey(number)) {
      number++;
    }
    List<Host> members = new ArrayList<>();
    for (Share share : placed.shares()) {
      Host host = share.host();
      free.remove(host.id());
      survivors.remove(host.id());
      members.add(new Host(host.id(), host.speed(), host.memory(), share.layers()));
    }
    chains.put(number, members);
    anyFormed = true;
    return new Form(number, placed);
  }

  /** What the free hosts wait for, after {@link #decide}; empty if they are spares. */
  String awaited(double now) {
    boolean needed = chains.isEmpty() || !survivors.isEmpty();
    if (!needed || !retiring.isEmpty() || (free.isEmpty() && !wanted.fixed() && !anyFormed)) {
      return "";
    }
    if (wanted.fixed() && !survivors.isEmpty() && !waitIsOver(now)) {
      return "waiting up to "
          + Math.round(patience)
          + " s for a machine that takes the place of the lost stage";
    }
    int absent = survivors.isEmpty() ? wanted.count() - free.size() : 0;
    if (absent > 0) {
      String some = free.isEmpty() ? "" : absent + " more of ";
      return "waiting for " + some + wanted.count() + " stages to join";
    }
    return free.isEmpty() ? "waiting for machines: all stages are gone" : shortage();
  }

  /** Why the free hosts, of which there are enough, form no chain. */
  private String shortage() {
    boolean exact = wanted.fixed() && survivors.isEmpty();
    if (exact
        && !wanted.layers().isEmpty()
        && placement.place(free(), wanted.count()).isPresent()) {
      return "waiting for a larger machine: the layers do not fit as stages.layers divides them";
    }
    List<Host> largest =
        free.values().stream()
            .sorted(Comparator.comparingLong(Host::memory).reversed())
            .limit(exact ? wanted.count() - 1 : free.size())
            .toList();
    return "waiting for a machine with "
        + Sizes.bytes(placement.missing(largest))
        + " for layers, beside its JVM: they do not fit on "
        + (exact && free.size() > wanted.count() ? wanted.count() + " of " : "")
        + (free.size() == 1 ? "the one that is here" : "the " + free.size() + " that are here");
  }
}
