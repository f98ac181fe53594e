package org.estafette.training.monitor;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.scheduler.ExchangeTimes;
import org.estafette.algorithm.scheduler.Transfer;
import org.estafette.channel.ReceiveWindow;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Says when exchanges hold a run back: whether a line, a processor or a socket buffer sets the
 * limit, whose it is, and what would help. Each remedy is named once.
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

  private static final String MEMBERS =
      "members in place of guests, since those can exchange directly (invite your own machines with"
          + " --members),";

  private static final String COMPRESSION =
      "strategy = async, which compresses where gossip and relay send whole models, or else ";

  /** A worker's exchange over its line. */
  private record Use(PeerId worker, Transfer exchange, Line line) {}

  private record Finding(String subject, String facts, String remedy) {}

  private final long parameters;
  private final boolean withServer;
  private final Predicate<PeerId> isGuest;
  private final Consumer<String> say;
  private final Set<String> said = new HashSet<>();
  private String suspected = "";
  private double reviewedAt = Double.NEGATIVE_INFINITY;

  /** {@code parameters} is the number that travel in an exchange. */
  public LineAdvice(
      long parameters, boolean withServer, Predicate<PeerId> isGuest, Consumer<String> say) {
    this.isGuest = isGuest;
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
      slow.add(new Use(worker, Objects.requireNonNull(now.ofWorkers().get(worker)), line));
    }
    Finding found = find(slow);
    if (found != null && found.remedy().equals(suspected) && said.add(suspected)) {
      double seconds =
          slow.stream().mapToDouble(use -> use.exchange().seconds()).max().orElseThrow();
      say.accept(
          Texts.format(
              "the run is held back by %s: %s, and an exchange takes as long as %.1f steps of the"
                  + " fastest worker; %s would help",
              found.subject(),
              found.facts(),
              seconds / now.fastestStep(),
              withServer ? found.remedy() : COMPRESSION + found.remedy()));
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

  /** Null if nothing that is measured explains the time. */
  private @Nullable Finding find(List<Use> slow) {
    List<Use> computing =
        slow.stream()
            .filter(use -> ROUGHLY * use.line().computing() > use.exchange().seconds())
            .toList();
    List<Use> sending =
        slow.stream().filter(use -> use.line().exists() && !computing.contains(use)).toList();
    Finding ofLines = sending.isEmpty() ? null : findLine(sending);
    return ofLines != null || computing.isEmpty() ? ofLines : findProcessor(computing);
  }

  private static Finding findProcessor(List<Use> slow) {
    double ofWorker =
        slow.stream().mapToDouble(use -> use.line().worker().computing()).max().orElseThrow();
    double ofCoordinator =
        slow.stream().mapToDouble(use -> use.line().coordinator().computing()).max().orElseThrow();
    return new Finding(
        ofCoordinator > ofWorker
            ? "the coordinator's processor"
            : (slow.size() == 1 ? "the processor of " : "the processors of ") + names(slow),
        Texts.format(
            "copying, encoding and adding an update takes %.2g s",
            Math.max(ofWorker, ofCoordinator)),
        "more free cores or fewer trained parameters, as with LoRA,");
  }

  /** A receiver takes one window for each round trip, however fast the line is. */
  private @Nullable Finding findBuffer(Use use) {
    Line line = use.line();
    int ofWorker = line.worker().window();
    int window = ofWorker > 0 ? ofWorker : line.coordinator().window();
    double most = window / line.roundTrip();
    if (window == 0 || !(ROUGHLY * carried(use) > most && most < line.bytesPerSecond())) {
      return null;
    }
    return new Finding(
        ofWorker > 0 ? "the socket buffer of " + use.worker() : "the coordinator's socket buffer",
        Texts.format(
            "its %d KiB let only %s through a round trip of %.0f ms",
            window >> 10, megabits(most), 1e3 * line.roundTrip()),
        ReceiveWindow.REMEDY + " on that machine");
  }

  private @Nullable Finding findLine(List<Use> slow) {
    Optional<Finding> buffer =
        slow.stream().map(this::findBuffer).filter(Objects::nonNull).findFirst();
    if (buffer.isPresent()) {
      return buffer.get();
    }
    List<Use> distant =
        slow.stream()
            .filter(use -> ROUGHLY * use.line().roundTrip() > use.exchange().seconds())
            .toList();
    if (!distant.isEmpty()) {
      double longest =
          distant.stream().mapToDouble(use -> use.line().roundTrip()).max().orElseThrow();
      return new Finding(
          "the distance to " + names(distant),
          Texts.format("a round trip takes %.2g s", longest),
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
      // Guests disturb each other's probes, so a full line of the coordinator can look like theirs.
      boolean guests = narrow.stream().map(Use::worker).filter(isGuest).count() > 1;
      return new Finding(
          (narrow.size() == 1 ? "the line of " : "the lines of ") + names(narrow),
          "only "
              + megabits(narrow.stream().mapToDouble(this::speed).min().orElseThrow())
              + " get through",
          guests
              ? "a faster line, fewer trained parameters or, if they share the coordinator's line, "
                  + MEMBERS
              : "a faster line or fewer trained parameters, as with LoRA,");
    }
    // A line that is full carries at least as much for all workers as it does for one probe.
    double together = slow.stream().mapToDouble(this::carried).sum();
    return withServer && slow.size() > 1 && ROUGHLY * together > least
        ? new Finding(
            "the coordinator's line",
            slow.size() + " workers share " + megabits(together),
            "a coordinator with a faster line, or " + MEMBERS)
        : null;
  }

  /** The bytes per second of a worker's exchanges; NaN if their size is unknown. */
  private double carried(Use use) {
    double bytes = 2 * use.line().load() * parameters * use.exchange().bits() / Byte.SIZE;
    return bytes / (use.exchange().seconds() - use.line().roundTrip() - use.line().computing());
  }

  /** A short probe is disturbed by the exchanges themselves, which show what does get through. */
  private double speed(Use use) {
    double probed = use.line().bytesPerSecond();
    if (!(carried(use) > 0)) {
      return probed;
    }
    // Two peers send half as much as a crowd does, each way. In a direct exchange, the slices may
    // have arrived before the server starts its clock, so only the sums are sure to be timed.
    return withServer && use.line().load() == 1 ? carried(use) : Math.max(probed, carried(use) / 2);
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
