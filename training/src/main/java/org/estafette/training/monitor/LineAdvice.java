package org.estafette.training.monitor;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.scheduler.Transfer;
import org.jspecify.annotations.Nullable;

/**
 * Says when a line holds a run back, whose it is, and what would help. Each remedy is named once.
 */
public final class LineAdvice {
  private static final double SECONDS_BETWEEN_REVIEWS = 10;

  /** A shorter exchange, in steps of the fastest worker, costs a run little. */
  private static final double NOTABLE_STEPS = 1.5;

  /** A shorter exchange may only have waited for a core. */
  private static final double BRIEF_SECONDS = 0.2;

  /** Probes are rough, so speeds within this factor count as the same. */
  private static final double ROUGHLY = 2;

  /** From 2 Gbit/s on, a probe measures the machines more than the line, which may be none. */
  private static final double FASTEST_LINE = 2.5e8;

  private static final int MOST_NAMES = 4;

  /** A worker's exchange over its line. */
  private record Use(PeerId worker, Transfer exchange, Line line) {}

  private record Finding(String subject, String facts, String remedy) {}

  private final long parameters;
  private final boolean withServer;
  private final Consumer<String> say;
  private final Set<String> said = new HashSet<>();
  private String suspected = "";
  private double reviewedAt = Double.NEGATIVE_INFINITY;

  /**
   * @param parameters that travel in an exchange
   */
  public LineAdvice(long parameters, boolean withServer, Consumer<String> say) {
    this.parameters = parameters;
    this.withServer = withServer;
    this.say = say;
  }

  /**
   * Looks at the run now and then. One slow exchange may be a pause, so it takes two reviews.
   *
   * @param lines null for a worker whose line has not been probed
   */
  public void review(
      double at, Supplier<ExchangeTimes> times, Function<PeerId, @Nullable Line> lines) {
    if (at < reviewedAt + SECONDS_BETWEEN_REVIEWS) {
      return;
    }
    reviewedAt = at;
    ExchangeTimes now = times.get();
    List<Use> slow = new ArrayList<>();
    for (PeerId worker : slowWorkers(now)) {
      Line line = lines.apply(worker);
      if (line == null) {
        return;
      }
      if (Double.isFinite(line.bytesPerSecond()) || line.roundTrip() > 0) {
        slow.add(new Use(worker, Objects.requireNonNull(now.ofWorkers().get(worker)), line));
      }
    }
    Finding found = slow.isEmpty() ? null : find(slow);
    if (found != null && found.remedy().equals(suspected) && said.add(suspected)) {
      double seconds =
          slow.stream().mapToDouble(use -> use.exchange().seconds()).max().orElseThrow();
      say.accept(
          String.format(
              Locale.ROOT,
              "the run is held back by %s: %s, and an exchange takes as long as %.1f steps of the"
                  + " fastest worker; %s would help",
              found.subject(),
              found.facts(),
              seconds / now.fastestStep(),
              found.remedy()));
    }
    suspected = found == null ? "" : found.remedy();
  }

  /** The workers whose exchanges take so long that their lines are worth a probe. */
  public static List<PeerId> slowWorkers(ExchangeTimes times) {
    double notable = Math.max(BRIEF_SECONDS, NOTABLE_STEPS * times.fastestStep());
    return times.ofWorkers().entrySet().stream()
        .filter(e -> e.getValue().seconds() > notable)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Null if no line explains the time, which the machines' own work may then take. */
  private @Nullable Finding find(List<Use> slow) {
    List<Use> distant =
        slow.stream()
            .filter(use -> ROUGHLY * use.line().roundTrip() > use.exchange().seconds())
            .toList();
    if (!distant.isEmpty()) {
      double longest =
          distant.stream().mapToDouble(use -> use.line().roundTrip()).max().orElseThrow();
      return new Finding(
          "the distance to " + names(distant),
          String.format(Locale.ROOT, "a round trip takes %.2g s", longest),
          "a larger batch or a coordinator near the workers");
    }
    double least =
        slow.stream().mapToDouble(use -> use.line().bytesPerSecond()).min().orElseThrow();
    if (least >= FASTEST_LINE) {
      return null;
    }
    List<Use> narrow =
        slow.stream()
            .filter(use ->
                use.line().bytesPerSecond() < ROUGHLY * least
                    && !(ROUGHLY * carried(use)
                        < use.line().bytesPerSecond() / (withServer ? 1 : ROUGHLY)))
            .toList();
    if (!narrow.isEmpty()) {
      return new Finding(
          (narrow.size() == 1 ? "the line of " : "the lines of ") + names(narrow),
          "only " + megabits(least) + " get through",
          "a faster line or fewer trained parameters, as with LoRA,");
    }
    // A line that is full carries at least as much for all workers as it does for one probe.
    double together = slow.stream().mapToDouble(this::carried).sum();
    return withServer && ROUGHLY * together > least
        ? new Finding(
            "the coordinator's line",
            slow.size() + " workers share " + megabits(together),
            "strategy = relay, which spreads the traffic over all lines, or a coordinator with a"
                + " faster line")
        : null;
  }

  /** The bytes per second of a worker's exchanges; NaN if their size is unknown. */
  private double carried(Use use) {
    double bytes = 2 * parameters * use.exchange().bits() / Byte.SIZE;
    return bytes / (use.exchange().seconds() - use.line().roundTrip());
  }

  private static String megabits(double bytesPerSecond) {
    BigDecimal rounded = new BigDecimal(bytesPerSecond * Byte.SIZE / 1e6, new MathContext(2));
    return rounded.stripTrailingZeros().toPlainString() + " Mbit/s";
  }

  private static String names(List<Use> uses) {
    return uses.size() > MOST_NAMES
        ? uses.size() + " workers"
        : uses.stream().map(use -> use.worker().toString()).collect(Collectors.joining(", "));
  }
}
