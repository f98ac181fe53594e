package org.estafette.actor.session;

import com.fasterxml.jackson.core.type.TypeReference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.Source;
import org.estafette.training.monitor.ModelHealth;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.record.RunFolder;
import org.estafette.training.text.Json;
import org.jspecify.annotations.Nullable;

/**
 * Knows a run's last healthy checkpoint, and the way back to it. Each checkpoint records what is
 * needed for that, so it outlasts any end of the run.
 */
final class HealthyCheckpoint {
  private static final String HEALTH = "health";
  private static final String SETTINGS = "step_settings";
  private static final String FORMER_SETTINGS = "former_step_settings";

  private final RunFolder folder;
  private final RunConfig config;
  private final CheckpointStore store;
  private final ModelHealth health;
  private final StepSettings settings;

  /** Those of the healthy run before they were last changed. */
  private volatile StepSettings former;

  private volatile boolean ended;

  HealthyCheckpoint(RunFolder folder, RunConfig config, CheckpointStore store, ModelHealth health) {
    this.folder = folder;
    this.config = config;
    this.store = store;
    this.health = health;
    this.settings = StepSettings.of(config);
    this.former = settings;
  }

  /**
   * Goes on from a checkpoint.
   *
   * @param loss the run's last training loss, for a checkpoint that has not recorded its health;
   *     NaN if that is unknown
   * @param harmed whether the run's verdict has found harm, perhaps after the checkpoint was
   *     written
   */
  void resume(StoredCheckpoint from, double loss, boolean harmed, Consumer<Notice> notices) {
    ModelHealth.Saved saved =
        Json.LINES.convertValue(from.attributes().get(HEALTH), ModelHealth.Saved.class);
    if (saved == null) {
      double usual = harmed ? Double.NaN : loss;
      saved = new ModelHealth.Saved(usual, usual, 0, Double.isFinite(usual), false);
    } else if (harmed) {
      saved =
          new ModelHealth.Saved(
              saved.first(), saved.lowest(), saved.version(), false, saved.diverging());
    }
    health.resume(saved, from.version());
    if (saved.diverging()) {
      notices.accept(
          Notice.of(Label.WARNING, "the run was diverging when it wrote this checkpoint")
              .aligned());
    }
    StepSettings own = recorded(from, SETTINGS).orElseGet(() -> StepSettings.asBegun(config));
    Map<String, String> changed = settings.differingFrom(own);
    former =
        saved.steady() && !changed.isEmpty() ? own : recorded(from, FORMER_SETTINGS).orElse(own);
    // A copy of a run has the configuration with which the original has ended.
    changed.keySet().removeIf(key -> config.settings().givenBy(key) != Source.BEGUN_RUN);
    if (!changed.isEmpty() && !from.run().equals(folder.name())) {
      Map<String, String> then = own.differingFrom(settings);
      then.keySet().retainAll(changed.keySet());
      notices.accept(
          Notice.caution(
              Texts.format(
                  "the run goes on with %s, but its checkpoint was trained with %s",
                  words(changed), words(then))));
    }
  }

  private static Optional<StepSettings> recorded(StoredCheckpoint checkpoint, String name) {
    return Optional.ofNullable(checkpoint.attributes().get(name))
        .map(values -> Json.LINES.convertValue(values, new TypeReference<Map<String, String>>() {}))
        .map(StepSettings::new);
  }

  private static String words(Map<String, String> settings) {
    return String.join(" ", StepSettings.asOptions(settings));
  }

  /**
   * What a checkpoint records.
   *
   * @param withLosses false if they are private
   */
  Map<String, Object> attributes(boolean withLosses) {
    Map<String, Object> attributes = new LinkedHashMap<>();
    ModelHealth.Saved now = health.now();
    if (now != null && withLosses) {
      attributes.put(HEALTH, Json.LINES.convertValue(now, Map.class));
    }
    attributes.put(SETTINGS, settings.values());
    if (!former.equals(settings)) {
      attributes.put(FORMER_SETTINGS, former.values());
    }
    return attributes;
  }

  /** The run has ended, and has done no harm. */
  void endedWell() {
    ended = true;
  }

  /** The versions up to which the newest checkpoint has to stay. */
  List<Long> spared() {
    ModelHealth.Saved now = health.now();
    if (now == null || ended) {
      return List.of();
    }
    List<Long> versions = new ArrayList<>(List.of(now.version()));
    if (!health.hasRisen()) {
      // Otherwise frequent checkpoints would all be gone before they have proved healthy.
      store.versionAfter(now.version()).ifPresent(versions::add);
    }
    return versions;
  }

  /** Null if no checkpoint is known to be healthy. */
  @Nullable Rollback rollback() throws IOException {
    ModelHealth.Saved now = health.now();
    StoredCheckpoint healthy = now == null ? null : store.peekUpTo(now.version());
    if (healthy == null) {
      return null;
    }
    StepSettings target = recorded(healthy, SETTINGS).orElse(former).noFasterThan(settings);
    if (target.differingFrom(settings).isEmpty() && settings.isFasterThan(former)) {
      target = former; // A higher rate may take a while to do harm.
    }
    Map<String, String> undone = settings.differingFrom(target);
    boolean script = EngineKind.of(config) == EngineKind.SCRIPT;
    List<String> said = new ArrayList<>();
    if (!undone.isEmpty()) {
      said.add("It undoes " + words(undone) + ", with which the run has diverged.");
    } else if (!script) {
      target = target.withHalfTheRate();
      said.add("It halves the learning rate, since the run has diverged with these settings.");
    }
    if (script) {
      said.add(
          "Your program sets its own learning rate: lower it first, or undo what you have changed"
              + " there.");
    }
    List<String> arguments = new ArrayList<>();
    arguments.addAll(
        List.of("train", "--resume", healthy.folder().toString(), "--out", copy().toString()));
    arguments.addAll(target.options(settings, folder.config()));
    return new Rollback(healthy.folder(), arguments, String.join(" ", said));
  }

  /** A folder beside the run's that does not exist yet. */
  private Path copy() {
    Path run = folder.path().normalize();
    Path named = run.endsWith(folder.name()) ? run : run.toAbsolutePath().normalize();
    for (int i = 1; ; i++) {
      Path copy = named.resolveSibling(folder.name() + "-back" + (i == 1 ? "" : "-" + i));
      if (!Files.exists(copy)) {
        return copy;
      }
    }
  }
}
