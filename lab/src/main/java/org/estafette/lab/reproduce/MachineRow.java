package org.estafette.lab.reproduce;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.training.config.setting.ConfigException;

/** The machines of a row of speedups: one beside the server, and some that join. */
enum MachineRow {
  TWO("two equal", 1),
  FOUR("four equal", 1, 1, 1),
  EIGHT("eight equal", 1, 1, 1, 1, 1, 1, 1),
  UNEQUAL("speeds 1, 0.5 and 0.25", 0.5, 0.25),
  GPUS("two equal GPUs", 1),
  SLOW("speeds 1 and 0.05", 0.05),
  VERY_SLOW("speeds 1 and 0.003", 0.003),
  SLOW_LINK("two equal, 1 Mbit/s", 1),
  JOINS("the second joins at 80 %", 1),
  LEAVES("the second leaves at 20 %", 1),
  WEAK("speed 1, and four of 0.15", 0.15, 0.15, 0.15, 0.15),
  GARBAGE("the second sends garbage", 1);

  /** Shares of the time that the first machine alone would train. */
  private static final double JOINS_AT = 0.8;

  private static final double LEAVES_AT = 0.2;

  private static final double ONE_WAY_SECONDS = 0.025;

  /**
   * For each parameter of a push or an answer: about two passes over it, to subtract and check, or
   * to apply and load. A copy takes 0.4 ns on one core.
   */
  private static final double COPY_SECONDS = 1e-9;

  /** The same with encoding and decoding, for which the usual codecs take 1 to 2 ns together. */
  private static final double CODEC_SECONDS = 3e-9;

  /**
   * What the simulation stands for, whichever model computes its gradients.
   *
   * @param parameters of the adapters
   */
  private record Hardware(double stepSeconds, double parameters, double bytesPerSecond) {
    double pushSteps() {
      return Float.BYTES * parameters / bytesPerSecond / stepSeconds;
    }
  }

  private final String title;

  /** The speeds of the machines that join; the first machine has speed 1. */
  @SuppressWarnings("ImmutableEnumChecker")
  private final List<Double> speeds;

  MachineRow(String title, double... speeds) {
    this.title = title;
    this.speeds = Arrays.stream(speeds).boxed().toList();
  }

  /**
   * @throws ConfigException if a name is not among the offered rows
   */
  static List<MachineRow> named(List<String> names, List<MachineRow> offered) {
    return names.stream().map(name -> named(name, offered)).distinct().toList();
  }

  private static MachineRow named(String name, List<MachineRow> offered) {
    return offered.stream()
        .filter(row -> row.key().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new ConfigException(
                "--rows "
                    + name
                    + offered.stream()
                        .map(MachineRow::key)
                        .collect(Collectors.joining(", ", " (expected some of ", ")"))));
  }

  /** Its name on the command line. */
  String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String title() {
    return title;
  }

  /** Whether it is on the curve of equal machines with the usual links. */
  boolean isEqual() {
    return this == TWO || this == FOUR || this == EIGHT;
  }

  int machines() {
    return 1 + speeds.size();
  }

  private Hardware hardware() {
    return switch (this) {
      case GPUS -> new Hardware(0.26, 32.5e6, 2.5e6);
      case SLOW_LINK -> new Hardware(1, 5e6, 125e3);
      default -> new Hardware(1, 5e6, 2.5e6);
    };
  }

  /** The seconds of a step on the first machine. */
  double stepSeconds() {
    return hardware().stepSeconds();
  }

  /** The steps that pass while an uncompressed push travels. */
  long pushSteps() {
    return Math.round(hardware().pushSteps());
  }

  /** The machines' combined speed, averaged over a run in which none of them ever waits. */
  double capacity() {
    return switch (this) {
      case JOINS -> 2 / (1 + JOINS_AT);
      case GARBAGE -> 1;
      case LEAVES -> 1 / (1 - LEAVES_AT);
      default -> 1 + speeds.stream().mapToDouble(speed -> speed).sum();
    };
  }

  Map<String, String> alone() {
    return Map.of(
        "workers.step-seconds",
        String.valueOf(stepSeconds()),
        "simulation.latency",
        Math.round(1e9 * COPY_SECONDS * hardware().parameters()) + "ns");
  }

  /**
   * The settings that simulate all machines. A run with larger steps or adapters than the usual
   * ones pays for them.
   *
   * @param usual the run of the first machine alone
   */
  Map<String, String> together(FineTunePlan run, FineTunePlan usual) {
    return together(
        run,
        usual,
        stepSeconds() * (run.tokensPerStep() / usual.tokensPerStep()),
        usual.steps() * stepSeconds());
  }

  /**
   * The same for steps of other work than a fine-tune's.
   *
   * @param duration the seconds of the usual run
   */
  Map<String, String> together(
      FineTunePlan run, FineTunePlan usual, double stepSeconds, double duration) {
    double scale = hardware().parameters() / usual.parameters();
    double parameters = scale * run.parameters();

    String link =
        ", at = "
            + (this == JOINS ? JOINS_AT * duration : 0)
            + ", latency = "
            + (ONE_WAY_SECONDS + CODEC_SECONDS * parameters)
            + ", bandwidth = "
            + hardware().bytesPerSecond() / scale;
    int slot = run.config().workers().count();
    return Map.of(
        "workers.step-seconds",
        String.valueOf(stepSeconds),
        "simulation.latency",
        Math.round(1e9 * COPY_SECONDS * parameters) + "ns",
        "simulation.nodes",
        speeds.stream().map(speed -> "{ speed = " + speed + link + " }").toList().toString(),
        "simulation.deaths",
        this == LEAVES ? "[{ at = " + LEAVES_AT * duration + ", slot = " + slot + " }]" : "[]");
  }
}
