package org.estafette.fault;

import java.util.List;
import java.util.Locale;
import org.estafette.algorithm.PeerId;
import org.estafette.notice.Texts;

/** The kinds of faults, as named in plans, events and counters. */
public enum FaultKind {
  KILL("restarts"),
  FREEZE("pauses"),
  SLOW("slowdowns"),
  CUT("messages blocked"),
  PARTITION("messages blocked"),
  LOSE("messages lost"),
  DELAY("messages delayed"),
  DUPLICATE("messages duplicated"),
  REORDER("messages held back"),
  CORRUPT("messages corrupted"),
  POISON("pseudo-gradients corrupted"),
  FILL_DISK("writes refused"),
  FILL_SHM("streams refused"),
  KILL_DRIVER("drivers killed"),
  SKEW_CLOCK("readings skewed"),
  ISOLATE("isolations");

  private final String effect;

  FaultKind(String effect) {
    this.effect = effect;
  }

  /** Its name: {@code fill-disk}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Describes the effects of a fault of this kind: "12 messages lost". */
  String describeEffects(long times) {
    return times + " " + effect;
  }

  public static FaultKind of(Fault fault) {
    return switch (fault) {
      case Fault.Kill f -> KILL;
      case Fault.Freeze f -> FREEZE;
      case Fault.Slow f -> SLOW;
      case Fault.OfPart f -> of(f.fault());
      case Fault.Cut f -> CUT;
      case Fault.Partition f -> PARTITION;
      case Fault.Lose f -> LOSE;
      case Fault.Delay f -> DELAY;
      case Fault.Duplicate f -> DUPLICATE;
      case Fault.Reorder f -> REORDER;
      case Fault.Corrupt f -> CORRUPT;
      case Fault.Poison f -> POISON;
      case Fault.FillDisk f -> FILL_DISK;
      case Fault.FillShm f -> FILL_SHM;
      case Fault.KillDriver f -> KILL_DRIVER;
      case Fault.SkewClock f -> SKEW_CLOCK;
      case Fault.Isolate f -> ISOLATE;
      case Fault.OfNodes f -> f.kind();
      case Fault.Drawn f -> f.mix().kind(f.key());
    };
  }

  public static List<PeerId> named(Fault fault) {
    return switch (fault) {
      case Fault.Kill f -> List.of(f.who());
      case Fault.Freeze f -> List.of(f.who());
      case Fault.Slow f -> List.of(f.who());
      case Fault.OfPart f -> named(f.fault());
      case Fault.Cut f -> List.of(f.from(), f.to());
      case Fault.Partition f -> List.copyOf(f.side());
      case Fault.Poison f -> List.of(f.who());
      case Fault.KillDriver f -> List.of(f.who());
      case Fault.SkewClock f -> List.of(f.who());
      case Fault.Lose _, Fault.Delay _, Fault.Duplicate _, Fault.Reorder _ -> List.of();
      case Fault.Corrupt _, Fault.FillDisk _, Fault.FillShm _ -> List.of();
      case Fault.Isolate f -> PeerId.named(f.who()).stream().toList();
      case Fault.OfNodes _, Fault.Drawn _ -> List.of();
    };
  }

  /** The names of the participants and nodes that a fault refers to. */
  public static List<String> names(Fault fault) {
    return switch (fault) {
      case Fault.Isolate f -> List.of(f.who());
      case Fault.OfNodes f -> f.names();
      default -> named(fault).stream().map(PeerId::toString).toList();
    };
  }

  public static String text(Fault fault) {
    return switch (fault) {
      case Fault.Kill f ->
          f.who()
              + " is killed and "
              + (Double.isInfinite(f.downtime())
                  ? "not replaced"
                  : "replaced after " + seconds(f.downtime()));
      case Fault.Freeze f -> f.who() + " is frozen for " + seconds(f.seconds());
      case Fault.Slow f ->
          Texts.format(
              "%s's steps take %s times as long for %s",
              f.who(), number(f.factor()), seconds(f.seconds()));
      case Fault.OfPart f -> f.kind().name() + " " + f.index() + " of " + text(f.fault());
      case Fault.Cut f ->
          Texts.format(
              "messages from %s to %s are blocked for %s", f.from(), f.to(), seconds(f.seconds()));
      case Fault.Partition f ->
          f.side() + " is partitioned from the others for " + seconds(f.seconds());
      case Fault.Lose f -> share(f.probability()) + " lost for " + seconds(f.seconds());
      case Fault.Delay f ->
          "messages take up to " + seconds(f.most()) + " longer for " + seconds(f.seconds());
      case Fault.Duplicate f ->
          share(f.probability()) + " arrive twice for " + seconds(f.seconds());
      case Fault.Reorder f ->
          Texts.format(
              "%s held back by up to %s for %s",
              share(f.probability()), seconds(f.most()), seconds(f.seconds()));
      case Fault.Corrupt f -> share(f.probability()) + " corrupted for " + seconds(f.seconds());
      case Fault.Poison f ->
          Texts.format(
              "%s's pseudo-gradients are corrupted (%s) for %s",
              f.who(), f.venom().name().toLowerCase(Locale.ROOT), seconds(f.seconds()));
      case Fault.FillDisk f -> "the checkpoint disk is full for " + seconds(f.seconds());
      case Fault.Isolate f -> f.who() + " is isolated for " + seconds(f.seconds());
      case Fault.OfNodes f -> f.kind().word() + " strikes " + String.join(", ", f.names());
      case Fault.Drawn f -> "a random " + of(f).word();
      case Fault.FillShm f -> "shared memory is full for " + seconds(f.seconds());
      case Fault.KillDriver f -> "the media driver of " + f.who() + "'s node is killed";
      case Fault.SkewClock f ->
          Texts.format(
              "the wall clock of %s's node is off by %s for %s",
              f.who(), seconds(f.offset()), seconds(f.seconds()));
    };
  }

  private static String share(double probability) {
    return number(100 * probability) + " % of the messages";
  }

  private static String seconds(double seconds) {
    return number(seconds) + " s";
  }

  private static String number(double value) {
    String text = Texts.format("%.2f", value);
    return text.replaceFirst("\\.?0+$", "");
  }
}
