package org.estafette.training.config.section;

import java.util.List;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;

/**
 * {@code estafette.exchange}.
 *
 * @param codec for pushes and answers
 * @param feedback whether what a push leaves out is added to the next one
 * @param flushEvery rounds after which all that was left out is sent; 0 for never
 * @param stepAhead share of what was left out that a worker starts its rounds with
 * @param onDevice whether the node's first device compresses, instead of the CPU
 */
public record ExchangeSection(
    Route route,
    Overlap overlap,
    MethodChoice codec,
    ErrorFeedback feedback,
    int flushEvery,
    double stepAhead,
    boolean onDevice) {
  /** How the tensors of an asynchronous run travel. */
  public enum Route {
    /** Directly if the run allows it, and for as long as that is the faster way. */
    AUTO,
    /** In slices between the members whose links are slow. */
    DIRECT,
    COORDINATOR
  }

  /** Whether workers continue training while a push is under way. */
  public enum Overlap {
    /** They wait. */
    OFF,
    /** Only workers that would otherwise wait long. */
    AUTO,
    /** All workers. */
    ON
  }

  /** {@code estafette.exchange.error-feedback}. */
  public enum ErrorFeedback {
    /** If the codec needs it. */
    AUTO,
    ON,
    OFF
  }

  private static final Option<Route> ROUTE =
      Option.choice(
          "exchange.route",
          Route.AUTO,
          "How the updates of members on slow links travel: \"direct\", in slices between them, or"
              + " through the \"coordinator\". \"auto\": the faster way that the run allows.");
  private static final Option<Overlap> OVERLAP =
      Option.flag(
              "exchange.overlap",
              false,
              "Keep training during an exchange with a server (docs/slow-links.md). \"auto\": if it"
                  + " would slow the worker down.")
          .map(on -> on ? Overlap.ON : Overlap.OFF)
          .or("auto", Overlap.AUTO);
  private static final Option<ErrorFeedback> FEEDBACK =
      Option.choice(
          "exchange.error-feedback",
          ErrorFeedback.AUTO,
          "Add what a push leaves out to the next one: \"on\", \"off\", or \"auto\" if the codec"
              + " needs it.");
  private static final Option<Integer> FLUSH_EVERY =
      Option.integer(
          "exchange.flush-every",
          0,
          Range.atLeast(0),
          "Send the accumulated error in 8 bits every N rounds; 0: never. Helps if workers' data"
              + " differ.");
  private static final Option<Double> STEP_AHEAD =
      Option.number(
          "exchange.step-ahead",
          1,
          Range.within(0, 1),
          "Share of what it has not sent yet that a worker adds to the server's parameters. In long"
              + " rounds, it adds all.");
  private static final Option<Boolean> ON_DEVICE =
      Option.flag(
          "exchange.on-device", false, "Compress on the node's first device, if that is a GPU.");

  public static final Keys KEYS =
      new Keys()
          .section("exchange", "Between a worker and a server.")
          .add(ROUTE, OVERLAP)
          .methodNames(
              MethodKind.CODEC,
              "none",
              "Compression of pushes and answers (docs/slow-links.md). Gossip and relay take only"
                  + " auto and the codecs that are named by their bits.")
          .add(FEEDBACK, FLUSH_EVERY, STEP_AHEAD, ON_DEVICE)
          .scope("exchange", Scope.ADJUSTABLE);

  public static ExchangeSection read(SectionReader v, StrategyKind strategy) {
    Overlap overlap = v.get(OVERLAP);
    if (overlap != Overlap.OFF && strategy != StrategyKind.ASYNC && strategy != StrategyKind.SYNC) {
      throw v.invalid(
          OVERLAP,
          "false with strategy = "
              + strategy
              + ": relay.overlap and gossip.overlap are for workers without a server");
    }
    return new ExchangeSection(
        v.get(ROUTE),
        overlap,
        MethodKind.CODEC.choose(v, strategy),
        v.get(FEEDBACK),
        v.get(FLUSH_EVERY),
        v.get(STEP_AHEAD),
        v.get(ON_DEVICE));
  }

  /** The settings that differ from the defaults, for the strategy's name. */
  public String inWords() {
    return (overlap == Overlap.ON ? " overlapped" : "")
        + (List.of("none", "auto").contains(codec.name()) ? "" : " " + codec.name());
  }
}
