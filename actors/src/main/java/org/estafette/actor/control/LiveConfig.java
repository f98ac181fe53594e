package org.estafette.actor.control;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.estafette.actor.protocol.ServerMessage;
import org.estafette.algorithm.schedule.WarmupStableDecay;
import org.estafette.notice.Texts;
import org.estafette.training.config.ChangeableKeys;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.ConfigWriter;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.monitor.RunControl.Reply;
import org.estafette.training.record.Metric;

/**
 * The configuration of a run in progress, some keys of which can be changed. Changes affect only
 * the run's actor: workers keep the configuration that they started with. Used by the actor's
 * thread.
 */
public final class LiveConfig {
  private final Origin origin;
  private final EventLog log;
  private final RunConfig ofWorkers;
  private RunConfig config;

  public LiveConfig(RunConfig config, Origin origin, EventLog log) {
    this.ofWorkers = config;
    this.config = config;
    this.origin = origin;
    this.log = log;
  }

  public RunConfig now() {
    return config;
  }

  /**
   * Which settings a change has affected: the intervals of checkpoints and validations, or the
   * run's length.
   */
  public record Intervals(boolean checkpoints, boolean validations, boolean tokens) {}

  public long validationTokens() {
    return validationTokens(config);
  }

  private static long validationTokens(RunConfig config) {
    return Math.max(1, (long) (config.output().evaluation().every() * config.tokens()));
  }

  /**
   * Changes all keys, or none if one of them cannot be changed.
   *
   * @param done tokens trained so far
   * @param apply called after the new configuration was written to the run's folder
   */
  public Reply change(ServerMessage.Change m, long done, Consumer<Intervals> apply) {
    RunConfig previous = config;
    RunConfig changed;
    Map<String, String> keys = new TreeMap<>();
    try {
      m.keys().forEach((key, value) -> keys.put(ChangeableKeys.check(key), value));
      if (keys.isEmpty()) {
        throw new ConfigException("no key to change (expected " + ChangeableKeys.list() + ")");
      }
      changed = previous.with(ConfigReader.set(keys));
    } catch (ConfigException e) {
      return new Reply.Invalid(String.valueOf(e.getMessage()));
    }
    if (keys.containsKey("tokens") && changed.tokens() <= done) {
      return new Reply.Conflict(
          Texts.format(
              "estafette.tokens = %s (expected more than the %s already trained on; to end the run"
                  + " now, stop it)",
              changed.tokens(), done));
    }
    String text = ConfigWriter.render(changed);
    try {
      origin.configWriter().write(text);
    } catch (IOException e) {
      return new Reply.Failed("the configuration could not be saved, so nothing was changed: " + e);
    }
    config = changed;
    apply.accept(
        new Intervals(
            !changed.output().checkpoint().every().equals(previous.output().checkpoint().every()),
            validationTokens(changed) != validationTokens(previous),
            keys.containsKey("tokens")));
    log.live().config(text);
    String what =
        keys.keySet().stream()
            .map(key -> key + " " + value(previous, key) + " -> " + value(changed, key))
            .collect(Collectors.joining(", "));
    what += keys.containsKey("tokens") ? scheduleNote(changed) : "";
    log.event(Metric.RunKind.CHANGED, what + ", by " + m.by());
    return new Reply.Done(what);
  }

  /** The workers' schedule still ends where it did, and a cooldown ends at a rate of 0. */
  private String scheduleNote(RunConfig changed) {
    if (changed.tokens() == ofWorkers.tokens()
        || !ofWorkers.schedule().kind().name().equals(WarmupStableDecay.Provider.KIND)) {
      return "";
    }
    return Texts.format(
        " (but the learning rate still reaches 0 after %,d tokens, %s; stop the run and resume it"
            + " to move the cooldown)",
        ofWorkers.tokens(),
        changed.tokens() > ofWorkers.tokens()
            ? "and nothing is learned from then on"
            : "so the run ends before it has cooled down");
  }

  private static String value(RunConfig config, String key) {
    return config.source().getValue("estafette." + key).unwrapped().toString();
  }
}
