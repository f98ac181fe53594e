package org.estafette.training.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.estafette.algorithm.data.ReadProgress;
import org.estafette.format.data.file.UnreadableDataException;
import org.estafette.memory.Footprint;
import org.estafette.notice.Notices;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.section.DataSection;
import org.estafette.training.config.setting.Settings;
import org.estafette.training.engine.CoordinatorEngine;
import org.estafette.training.feed.DataUse;
import org.estafette.training.memory.MemoryPlan;
import org.estafette.training.memory.Placement;

/** Runs so small that a test can afford a whole cluster: a GPT of one layer on a generated text. */
public final class TinyRuns {
  private TinyRuns() {}

  /** A text with a pattern that is soon learnt. */
  public static Path text(Path dir) throws IOException {
    StringBuilder text = new StringBuilder();
    for (int i = 0; text.length() < 60_000; i++) {
      text.append("line ").append(i % 97).append(": the quick brown fox\n");
    }
    return Files.writeString(dir.resolve("tiny.txt"), text);
  }

  /** Settings that make the model tiny and the mailboxes, channels and checkpoints quick. */
  public static Map<String, String> settings(Path text, String... more) {
    Map<String, String> s = new LinkedHashMap<>();
    s.put("data.path", text.toString());
    s.put("model.gpt.layers", "1");
    s.put("model.gpt.heads", "2");
    s.put("model.gpt.width", "16");
    s.put("model.context", "16");
    s.put("model.batch", "2");
    s.put("tuning", "off");
    s.put("local-steps.count", "5");
    s.put("inner.rate", "0.01");
    s.put("tokens", "12800");
    s.put("evaluation.every", "0.5");
    s.put("evaluation.batches", "4");
    s.put("channel.term", "512KiB");
    s.put("akka.loglevel", "WARNING");
    // A one-node cluster has no singleton hand-over to wait for at shutdown.
    s.put("akka.cluster.singleton.hand-over-retry-interval", "200ms");
    for (int i = 0; i < more.length; i += 2) {
      s.put(more[i], more[i + 1]);
    }
    return s;
  }

  /** The parts of such a run. */
  public static RunParts parts(Path text, String... more) throws UnreadableDataException {
    return parts(text, settings(text, more));
  }

  /** The parts of such a run, with these settings on top. */
  public static RunParts parts(Path text, Map<String, String> more) throws UnreadableDataException {
    Map<String, String> all = settings(text);
    all.putAll(more);
    if (!all.containsKey("security.open")) {
      all.computeIfAbsent("security.keys", _ -> TestKeys.folder().toString());
    }
    return parts(ConfigReader.read(null, all));
  }

  /** The parts of any run. */
  public static RunParts parts(RunConfig config) throws UnreadableDataException {
    return RunBuilder.open(config, ReadProgress.NONE, notice -> {});
  }

  /** The parts of a run, fitted into a machine that is made up. */
  public static RunParts fitted(
      RunConfig config, Placement placement, MemoryPlan.Machine machine, Consumer<String> notices) {
    try (RunInputs inputs =
        RunInputs.open(
            config, DataUse.of(config), ReadProgress.NONE, Notices.asLines(notices), null)) {
      return RunBuilder.build(
          inputs, new MachinePlanner(inputs, placement, machine).fit(false), Settings.NONE);
    } catch (UnreadableDataException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The same parts on a machine that cannot compute the model. Closing either closes both. */
  public static RunParts withoutEngine(RunParts parts) {
    return new RunParts(
        parts.config(),
        parts.plan(),
        parts.feed(),
        parts.rewards(),
        parts.functions(),
        parts.model(),
        new CoordinatorEngine("a test says so"),
        parts.exchange(),
        parts.protection(),
        parts.devices(),
        parts.machine(),
        parts.threads(),
        parts.usage(),
        parts.leastOfWorker(),
        parts.ofExtensions(),
        parts.users());
  }

  /** What a worker of these parts holds, its exchange included. */
  public static Footprint workerFootprint(RunParts parts, boolean slowLink) {
    return MemoryPlan.Holders.of(parts.engine(), parts.exchange(), slowLink).worker();
  }

  /** As {@link ConfigReader#set}, but it takes {@code data.reading} too, as a stored run has it. */
  public static Settings asStored(Map<String, String> pairs) {
    Map<String, String> rest = new LinkedHashMap<>(pairs);
    String reading = Objects.requireNonNullElse(rest.remove(DataSection.READING), "");
    return ConfigReader.set(rest).withDerived(DataSection.READING, reading, "as a stored run");
  }
}
