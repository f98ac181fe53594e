package org.estafette.training.method;

import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.peer.RoundReceipt;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;

/** Tells the user when a run without a server departs from its named graph or its common rounds. */
public final class PeerNotes {
  private final RunConfig config;
  private final Consumer<String> say;
  private boolean repaired;
  private boolean timedOut;

  public PeerNotes(RunConfig config, Consumer<String> say) {
    this.config = config;
    this.say = say;
  }

  /** Names the keys of {@code topology.places} that have not joined, as they may be misspelt. */
  public void started(IntPredicate isTaken) {
    List<String> places = config.topology().places();
    for (int place = 0; place < places.size(); place++) {
      if (!isTaken.test(place)) {
        say.accept(
            Texts.format(
                "place %s of topology.places is kept for a node with --key %s, which has not"
                    + " joined",
                place, places.get(place)));
      }
    }
  }

  /** Reports if the live workers start or stop needing a repaired graph, and returns its name. */
  public String graphOf(Collection<PeerId> live) {
    String kind = config.topology().kind();
    if (live.isEmpty()) {
      return kind;
    }
    boolean wasRepaired = repaired;
    repaired = !ConfiguredGraph.isAsNamed(config, live);
    if (repaired && !wasRepaired) {
      say.accept(
          Texts.format(
              "the %d workers that are present cannot form topology.kind = %s for this method, so"
                  + " they use the graph of workers.count = %d, repaired: it closes around missing"
                  + " workers, and attaches further ones",
              live.size(), kind, config.workers().count()));
    } else if (wasRepaired && !repaired) {
      say.accept("the " + live.size() + " workers form topology.kind = " + kind + " again");
    }
    return repaired ? "repaired " + kind : ConfiguredGraph.name(config, live.size());
  }

  /** Reports the first round of the run that times out. */
  public void round(PeerId worker, RoundReceipt receipt) {
    if (receipt.timedOut() && !timedOut) {
      timedOut = true;
      say.accept(
          Texts.format(
              "%s has ended a round without a neighbour's message after %s s, so not all rounds are"
                  + " synchronous; raise %s.timeout if that neighbour or its line is only slow",
              worker, config.peers().timeout().toMillis() / 1e3, config.strategyKind()));
    }
  }
}
