package org.estafette.training.feature.stages;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.estafette.algorithm.method.Option;
import org.estafette.algorithm.method.Range;
import org.estafette.algorithm.method.Scope;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.ScheduleProvider;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.key.Keys;
import org.estafette.training.config.key.MethodChoice;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.key.SectionReader;
import org.estafette.training.config.section.RunKeys;
import org.estafette.training.config.setting.Setting;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.config.setting.Source;

/**
 * {@code estafette.stages}.
 *
 * @param count stages of a chain: 1 for none, and 0 for as few as memory allows
 * @param layers of each stage; empty unless they are divided by hand
 * @param microBatch sequences that pass through a chain together; 0 to choose them
 */
public record StagesSection(
    int count,
    List<LayerRange> layers,
    MethodChoice schedule,
    int microBatch,
    Activations activations,
    SimulatedStagesSection simulated) {
  public static final int MOST = 64;

  public enum Activations {
    /** In 8 bits on links that would hold the chain up. */
    AUTO,
    FLOAT32,
    EIGHT_BIT
  }

  /** Schedules of stages: in which order each makes its passes and updates. */
  public static final MethodKind<ScheduleProvider> SCHEDULE =
      MethodKind.of("stages.schedule", ScheduleProvider.class);

  static final Option<Optional<Integer>> COUNT =
      Option.integer(
              "stages.count",
              1,
              Range.within(1, MOST),
              "Stages of each worker; 1 never divides the model. \"auto\": only for machines on"
                  + " which it does not fit, and as few as their memory allows.")
          .or("auto")
          .in(Scope.ADJUSTABLE);
  static final Option<List<Integer>> LAYERS =
      Option.integers(
          "stages.layers",
          List.of(),
          Range.within(1, 10_000),
          0,
          "How many layers each stage has, such as [18, 12]. Empty: by speed, memory and links.");
  private static final Option<Optional<Integer>> MICRO_BATCH =
      Option.integer(
              "stages.micro-batch",
              1,
              Range.atLeast(1),
              "Sequences of a step that pass through the stages together. \"auto\": few enough to"
                  + " keep all stages busy; packed chats are dealt out one by one.")
          .or("auto");
  private static final Option<Activations> ACTIVATIONS =
      Option.choice(
              "stages.activations",
              "auto",
              List.of("auto", "float32", "8bit"),
              "How activations and their gradients travel: \"float32\", \"8bit\", or \"auto\" for 8"
                  + " bits on slow links.")
          .map(name ->
              switch (name) {
                case "float32" -> Activations.FLOAT32;
                case "8bit" -> Activations.EIGHT_BIT;
                default -> Activations.AUTO;
              });

  public static final Keys KEYS =
      new Keys()
          .section(
              "stages",
              "A model whose layers are divided over machines (extensions/stages/README.md).")
          .add(COUNT, LAYERS)
          .method(SCHEDULE, "flush", "The order of each stage's passes and updates.")
          .add(MICRO_BATCH, ACTIVATIONS)
          .include(SimulatedStagesSection.KEYS);

  public static StagesSection of(RunConfig config) {
    return config.section(StagesSection.class);
  }

  public static StagesSection read(SectionReader v) {
    List<LayerRange> ranges = new ArrayList<>();
    for (int size : v.get(LAYERS)) {
      int first = ranges.isEmpty() ? 0 : ranges.getLast().end();
      ranges.add(new LayerRange(first, first + size));
    }
    if (ranges.size() == 1 || ranges.size() > MOST) {
      throw v.invalid(LAYERS, "a number for each of 2 to " + MOST + " stages, or none");
    }
    int count = count(v);
    if (count > 1 && !ranges.isEmpty() && ranges.size() != count) {
      throw v.invalid(LAYERS, "a number for each stage, with stages.count = " + count);
    }
    return new StagesSection(
        count,
        count == 1 ? List.of() : List.copyOf(ranges),
        SCHEDULE.choose(v, RunKeys.readStrategy(v)),
        v.get(MICRO_BATCH).orElse(0),
        v.get(ACTIVATIONS),
        SimulatedStagesSection.read(v));
  }

  /** The number of stages, which follows from {@code stages.layers} if the count is "auto". */
  public static int count(SectionReader v) {
    return v.get(COUNT).orElse(v.get(LAYERS).size());
  }

  /** Whether the user has asked for chains of a certain length. */
  public boolean fixed() {
    return count > 1;
  }

  /**
   * The inner optimizer that a built-in schedule asks for. A user's class is not loaded to find
   * that out.
   */
  public static Optional<String> optimizer(int count, String schedule) {
    return count > 1
        ? SCHEDULE.methods().find(schedule).flatMap(ScheduleProvider::optimizer)
        : Optional.empty();
  }

  /** Whether a machine on which the model does not fit may become a stage. */
  public boolean automatic() {
    return count == 0;
  }

  /** The count as users write it. */
  public String inWords() {
    return automatic() ? "auto" : String.valueOf(count);
  }

  /** Whether tuning has chosen the schedule {@code stash}, so that it may give way. */
  public static boolean isStashChosen(Settings settings) {
    Setting schedule = settings.get("stages.schedule");
    return schedule.source() == Source.RULE && "stash".equals(schedule.value().unwrapped());
  }

  /** Whether the size of a micro-batch is tuning's choice, also in a run that is resumed. */
  public static boolean isMicroBatchChosen(Settings settings) {
    return settings.get("stages.micro-batch").isTuned();
  }
}
