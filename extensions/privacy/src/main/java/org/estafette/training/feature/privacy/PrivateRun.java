package org.estafette.training.feature.privacy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.algorithm.privacy.PrivacyAccount;
import org.estafette.algorithm.privacy.PrivacyAccount.Rounds;
import org.estafette.algorithm.privacy.PrivateMean;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.estafette.training.checkpoint.CheckpointStore;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.config.ConfigReader;
import org.estafette.training.config.RunConfig;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.record.RunFolder;
import org.estafette.training.run.StateCheckpoints;
import org.jspecify.annotations.Nullable;

/** Connects a differentially private run with its account, across resumes and failovers. */
final class PrivateRun {
  private PrivateRun() {}

  /**
   * Continues the account of the run in a folder, new or not, in {@code budget}.
   *
   * @param simulated whether the run is a simulation. That repeats the rounds since its checkpoint
   *     bit for bit, which reveals nothing new, so it keeps no ledger
   * @param notices receives what users should know about the guarantee
   */
  public static void start(
      RunFolder folder,
      RunConfig config,
      PrivacyBudget budget,
      StepBudget steps,
      boolean simulated,
      Consumer<Notice> notices)
      throws IOException {
    noteInitialModel(config, notices);
    if (!budget.limited()) {
      return;
    }
    PrivacyHistory history = PrivacyHistory.read(folder);
    PrivacyAccount account;
    if (simulated) {
      SavedPrivacy saved = history.saved();
      account = new PrivacyAccount(saved == null ? history.all() : saved.rounds());
    } else {
      PrivacyLedger ledger = new PrivacyLedger(folder);
      ledger.append(history.unrecorded());
      account = new PrivacyAccount(history.all(), rounds -> record(ledger, rounds));
    }
    StoredCheckpoint newest = history.newest();
    if (newest != null && newest.attributes().get("tokens") instanceof Number tokens) {
      steps.measured(history.stepsDone(), tokens.longValue());
    }
    budget.resume(account, history.version(), history.stepsDone());
    describe(budget, history.version(), notices);
    if (!simulated && newest != null && StateCheckpoints.simulated(newest)) {
      notices.accept(
          Notice.of(
              Label.WARNING,
              "the rounds so far were simulated: whoever knows the seed can remove their"
                  + " noise"));
    }
  }

  private static void record(PrivacyLedger ledger, Rounds rounds) {
    try {
      ledger.append(List.of(rounds));
    } catch (IOException e) {
      throw new UncheckedIOException(
          new IOException(
              "cannot write " + ledger.file() + ", and no round is released without its line: " + e,
              e));
    }
  }

  private static void describe(PrivacyBudget budget, long version, Consumer<Notice> notices) {
    PrivateMean.Plan plan = budget.plan();
    long rounds = budget.account().rounds();
    notices.accept(
        Notice.labelled(
            "privacy",
            Texts.format(
                "epsilon %.2f of %.2f spent in %d rounds%s; noise %.2f from here on",
                budget.account().epsilon(plan.delta()),
                plan.epsilon(),
                rounds,
                rounds > version ? " (" + (rounds - version) + " of them lost)" : "",
                plan.noise())));
    if (plan.sharers() > 1) {
      notices.accept(
          Notice.of(
              Label.WARNING,
              plan.sharers()
                  + " workers train on the same data, so the same epsilon takes that many times the"
                  + " noise; avoid it with shards.choice = own and shards.count = auto"));
    }
  }

  /** Whether the new run has the same data is unknown, so only the user can add the two. */
  private static void noteInitialModel(RunConfig config, Consumer<Notice> notices) {
    if (config.model().init().isEmpty()) {
      return;
    }
    try {
      Path init = Path.of(config.model().init()).toAbsolutePath();
      SavedPrivacy spent = spentOn(Files.isDirectory(init) ? init : init.resolveSibling(""));
      if (spent != null) {
        notices.accept(
            Notice.of(
                Label.WARNING,
                Texts.format(
                    "the initial model has spent epsilon %.2f for delta %.1e; %s",
                    spent.epsilon(),
                    spent.delta(),
                    PrivacySection.of(config).differentiallyPrivate()
                        ? "on the same data, add both to this run's, or resume its run instead"
                        : "this run adds no noise, so its model has no such guarantee for its"
                            + " data")));
      }
    } catch (IOException | ConfigException e) {
      notices.accept(Notice.note("the initial model's privacy is unknown: " + e.getMessage()));
    }
  }

  /** What was spent on the model in a folder; null unless a private run wrote it. */
  private static @Nullable SavedPrivacy spentOn(Path model) throws IOException {
    if (!Files.exists(model.resolve("manifest.json"))) {
      return null;
    }
    RunFolder run = new RunFolder(model.resolve("../..").normalize());
    if (!Files.exists(run.config()) || !model.normalize().startsWith(run.checkpoints())) {
      SavedPrivacy saved = SavedPrivacy.in(CheckpointStore.open(model));
      // An account without rounds says nothing about noise.
      return saved == null || saved.rounds().isEmpty() ? null : saved;
    }
    RunConfig recorded = ConfigReader.recorded(run.config());
    PrivacySection privacy = PrivacySection.of(recorded);
    if (!privacy.differentiallyPrivate() || recorded.withoutServer()) {
      return null;
    }
    List<Rounds> all = PrivacyHistory.read(run).all();
    double epsilon = new PrivacyAccount(all).epsilon(privacy.delta());
    return all.isEmpty() ? null : new SavedPrivacy(epsilon, privacy.delta(), all);
  }
}
