package org.estafette.training.config.section;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.relay} or {@code estafette.gossip}.
 *
 * @param doubleTrees whether half of the parameters are relayed over a second tree
 * @param chosenTimeout see {@link #timeout}; empty for "auto"
 */
public record PeersSection(
    MethodChoice method,
    boolean asynchronous,
    boolean overlap,
    boolean doubleTrees,
    Optional<Duration> chosenTimeout) {
  private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(30);

  private static final Option<Boolean> RELAY_OVERLAP =
      Option.flag(
          "relay.overlap",
          false,
          "Use messages one round later, so that they travel during the next steps.");
  private static final Option<Boolean> RELAY_ASYNCHRONOUS =
      Option.flag(
          "relay.asynchronous",
          false,
          "Each worker uses the newest message of each edge at its own pace, instead of in"
              + " rounds.");
  private static final Option<Boolean> DOUBLE_TREES =
      Option.choice(
              "relay.trees",
              "single",
              List.of("single", "double"),
              "\"double\": a second tree for half of the coordinates, which evens out what workers"
                  + " send.")
          .map("double"::equals);
  private static final Option<Optional<Duration>> RELAY_TIMEOUT = timeoutOption("relay.timeout");

  private static final Option<Boolean> GOSSIP_ASYNCHRONOUS =
      Option.flag(
          "gossip.asynchronous", false, "As for relay; dp-sgd, qg, qg-adam and push-sum only.");
  private static final Option<Boolean> GOSSIP_OVERLAP =
      Option.flag(
          "gossip.overlap",
          false,
          "Average the models from the start of the round during its steps; dp-sgd only.");
  private static final Option<Optional<Duration>> GOSSIP_TIMEOUT = timeoutOption("gossip.timeout");

  public static final Keys KEYS =
      new Keys()
          .section("relay", "RelaySGD and its variants.")
          .method(MethodKind.RELAY, "model", "What is relayed.")
          .add(RELAY_OVERLAP, RELAY_ASYNCHRONOUS, DOUBLE_TREES, RELAY_TIMEOUT)
          .section("gossip", "docs/appendix/gossip-methods.md says what each method does.")
          .methodNames(MethodKind.GOSSIP, "dp-sgd", "")
          .add(GOSSIP_ASYNCHRONOUS, GOSSIP_OVERLAP, GOSSIP_TIMEOUT);

  private static Option<Optional<Duration>> timeoutOption(String key) {
    return Option.duration(
            key,
            "30s",
            Range.above(0),
            "How long a round waits for a neighbour. \"auto\": 30s, and longer while a slow worker"
                + " trains (docs/gossip.md).")
        .or("auto")
        .in(Scope.ADJUSTABLE);
  }

  /** The time after which a round continues without a neighbour's message. */
  public Duration timeout() {
    return chosenTimeout.orElse(USUAL_TIMEOUT);
  }

  /** Whether the {@link #timeout} begins anew as long as a slow worker is training. */
  public boolean awaitsSteps() {
    return chosenTimeout.isEmpty();
  }

  /** The strategy's own section; the other one is only checked. */
  public static PeersSection read(SectionReader v, StrategyKind strategy) {
    PeersSection relay =
        new PeersSection(
            MethodKind.RELAY.choose(v, StrategyKind.RELAY),
            v.get(RELAY_ASYNCHRONOUS),
            v.get(RELAY_OVERLAP),
            v.get(DOUBLE_TREES),
            v.get(RELAY_TIMEOUT));
    PeersSection gossip =
        new PeersSection(
            MethodKind.GOSSIP.choose(v, StrategyKind.GOSSIP),
            v.get(GOSSIP_ASYNCHRONOUS),
            v.get(GOSSIP_OVERLAP),
            false,
            v.get(GOSSIP_TIMEOUT));
    return strategy == StrategyKind.RELAY ? relay : gossip;
  }
}
