package org.estafette.training.feature.privacy;

import com.google.errorprone.annotations.FormatMethod;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.estafette.algorithm.privacy.PrivacyAccount;
import org.estafette.notice.Texts;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.record.RunFolder;

/** Refuses a resume after which the ε that a run reports would not be true. */
public final class PrivateResume {
  /** Keys of {@code data} that may name a file, which may have moved. */
  private static final List<String> PLACES = List.of("tokenizer", "validation");

  private static final String NEW_RUN =
      "start a new run from its model with --init or --model, which has a guarantee of its own";

  private PrivateResume() {}

  /**
   * Checks that a run may go on with this configuration. Writes nothing.
   *
   * @throws ConfigException if its budget is spent, or its ε would no longer be true
   */
  public static void check(RunFolder folder, RunConfig config) throws IOException {
    boolean wanted = PrivacySection.of(config).differentiallyPrivate();
    if (hadNoServer(folder)) {
      checkNeverPrivate(folder, config);
      return;
    }
    if (!wanted && !wasPrivate(folder)) {
      return;
    }
    PrivacyHistory history = PrivacyHistory.read(folder);
    PrivacyAccount account = new PrivacyAccount(history.all());
    if (account.rounds() == 0) {
      if (wanted && history.version() > 0) {
        throw refusal(
            "estafette.privacy.epsilon = %s, but the run in %s has trained without noise"
                + " (expected off: no epsilon holds for its model); %s",
            PrivacySection.of(config).epsilon(), folder.path(), NEW_RUN);
      }
      return;
    }
    if (!wanted) {
      throw refusal(
          "estafette.privacy.epsilon = off, but the run in %s is differentially private"
              + " (expected a budget: one round without noise ends the guarantee); to train"
              + " without one, start a new run from its model with --init or --model",
          folder.path());
    }
    checkSplit(ConfigReader.recorded(folder.config()), config);
    checkBudget(folder, config, history, account);
  }

  private static boolean hadNoServer(RunFolder folder) {
    try {
      return ConfigReader.recorded(folder.config()).withoutServer();
    } catch (ConfigException e) {
      return false; // The new settings may be there to mend the recorded ones.
    }
  }

  /** Only a server adds noise, so neither the settings nor the ledger of such a run count. */
  private static void checkNeverPrivate(RunFolder folder, RunConfig config) {
    PrivacySection privacy = PrivacySection.of(config);
    if (privacy.differentiallyPrivate() || (privacy.masked() && config.withoutServer())) {
      throw refusal(
          "the run in %s was never private, whatever its settings say: %s",
          folder.path(), privacy.withoutServer());
    }
  }

  private static boolean wasPrivate(RunFolder folder) throws IOException {
    try {
      return PrivacySection.of(ConfigReader.recorded(folder.config())).differentiallyPrivate()
          || !new PrivacyLedger(folder).read().isEmpty();
    } catch (ConfigException e) {
      // The new settings may be there to mend the recorded ones.
      return !new PrivacyLedger(folder).read().isEmpty();
    }
  }

  /** ε holds for each shard, and so only while the shards stay what they are. */
  private static void checkSplit(RunConfig before, RunConfig now) {
    checkSame("shards.count", before.shards().count(), now.shards().count());
    checkSame("seed", before.seed(), now.seed());
    checkSame("model.context", before.model().context(), now.model().context());
    Config was = before.source().getConfig("estafette.data");
    Config is = now.source().getConfig("estafette.data");
    for (Map.Entry<String, ConfigValue> e : was.withFallback(is).entrySet()) {
      String key = e.getKey();
      if (!key.equals("path") && !key.equals("cache")) {
        Object former = valueOf(was, key);
        Object current = valueOf(is, key);
        if (!PLACES.contains(key) || !isPlace(former) || !isPlace(current)) {
          checkSame("data." + key, former, current);
        }
      }
    }
  }

  private static Object valueOf(Config data, String key) {
    return data.hasPath(key) ? data.getAnyRef(key) : "";
  }

  private static boolean isPlace(Object value) {
    return value instanceof String path && !path.isEmpty();
  }

  private static void checkSame(String key, Object before, Object now) {
    if (!before.equals(now)) {
      throw refusal(
          "estafette.%s = %s would split the data anew, but epsilon holds for each shard as it"
              + " was (expected %s); add --set %s=%s, or %s",
          key, now, before, key, before, NEW_RUN);
    }
  }

  private static void checkBudget(
      RunFolder folder, RunConfig config, PrivacyHistory history, PrivacyAccount account) {
    PrivacyBudget budget = new PrivacyBudget(config, () -> history.stepsOf(config));
    budget.resume(account, history.version(), history.stepsDone());
    double delta = PrivacySection.of(config).delta();
    String spent =
        Texts.format(
            "has spent epsilon %.2f of %.2f for delta %.1e in %d rounds",
            account.epsilon(delta), PrivacySection.of(config).epsilon(), delta, account.rounds());
    if (history.newest() == null) {
      throw refusal(
          "the run in %s has no intact checkpoint, but %s. That adds to the epsilon of a new"
              + " run on the same data: estafette train %s",
          folder.path(), spent, folder.config());
    }
    if (history.stepsDone() >= history.stepsOf(config)) {
      throw refusal(
          "the run in %s has finished its %d tokens and %s; train it further with --tokens N"
              + " --set privacy.epsilon=TOTAL --resume",
          folder.path(), config.tokens(), spent);
    }
    if (budget.exhausted()) {
      double needed = account.epsilonAfter(budget.plan().cost(budget.roundsLeft()), delta);
      throw refusal(
          "the run in %s %s (expected enough left for another round). More training needs a"
              + " larger budget, which includes what was spent: --set privacy.epsilon=%.1f"
              + " covers the remaining %d rounds at noise %.2f",
          folder.path(),
          spent,
          Math.ceil(10 * needed) / 10,
          budget.roundsLeft(),
          budget.plan().noise());
    }
  }

  @FormatMethod
  private static ConfigException refusal(String format, Object... values) {
    return new ConfigException("--resume: " + Texts.format(format, values));
  }
}
