package org.estafette.actor.server;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.estafette.actor.control.LiveConfig;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.notice.Texts;
import org.estafette.training.feed.StepBudget;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.process.ScriptLoop;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.record.summary.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * The length of a run whose scripts read the data: its tokens if the user has given them or the
 * scripts have no end, and otherwise their loops. Only the scripts' reports tell how many tokens a
 * step has. Used by the actor's thread.
 */
final class ScriptLength {
  /** The expected length is updated only when it changes by more than this share. */
  private static final double NOTABLE_CHANGE = 0.01;

  private final StepBudget budget;
  private final LiveConfig config;
  private final RunMonitor monitor;
  private final ModelSteps model;
  private final ValidationScheduler validations;
  private final ScriptLoops loops;
  private final Consumer<String> note;
  private long budgetSteps;
  private boolean passedDefault;
  private boolean usedUp;

  ScriptLength(
      StepBudget budget,
      LiveConfig config,
      RunMonitor monitor,
      ModelSteps model,
      ValidationScheduler validations,
      ScriptLoops loops,
      Consumer<String> note) {
    this.note = note;
    this.budget = budget;
    this.config = config;
    this.monitor = monitor;
    this.model = model;
    this.validations = validations;
    this.loops = loops;
  }

  /** After each message: brings the run's length up to date, and says whether it is reached. */
  boolean isReached() {
    RunMonitor.Snapshot now = monitor.now();
    if (!budget.measuresTokens() || now.localSteps() == 0) {
      return false;
    }
    long limit = config.now().tokens();
    usedUp = !loops.unlimited() && now.tokens() >= limit && !model.holdsBack();
    if (usedUp || model.finished()) {
      usedUp = true;
      return true;
    }
    boolean endKnown = loops.kind() == ScriptLoop.Kind.WHOLE && loops.expectedEnd() > 0;
    if (loops.unlimited() && now.tokens() >= limit && !endKnown && !passedDefault) {
      passedDefault = true;
      note.accept(
          Texts.format(
              "the run has passed %,d tokens, and goes on until the script ends; if the script has"
                  + " no end, give --tokens",
              limit));
    }
    budget.endedByScripts(loops.unlimited());
    budget.measured(loops.done(), now.tokens());
    if (budget.steps(limit) != budgetSteps) {
      budgetSteps = budget.steps(limit);
      model.budget(limit);
    }
    long expected = expectedTokens(now, limit);
    if (Math.abs(expected - now.budgetTokens()) > NOTABLE_CHANGE * expected
        || now.tokens() > now.budgetTokens()) {
      monitor.budget(expected);
      // A loop over one epoch ends with a validation anyway, and many more may follow it.
      validations.followLength(
          loops.kind() == ScriptLoop.Kind.EPOCH ? Math.max(expected, limit) : expected);
    }
    return false;
  }

  private long expectedTokens(RunMonitor.Snapshot now, long limit) {
    double steps = loops.expectedEnd();
    if (steps > 0 && loops.kind().isFinite()) {
      long ofLoops = Math.round(now.tokens() * Math.max(1, steps / loops.done()));
      return Math.max(1, loops.unlimited() ? ofLoops : Math.min(limit, ofLoops));
    }
    if (!loops.unlimited() || now.tokens() < limit) {
      return limit;
    }
    return now.tokens() < now.budgetTokens() ? now.budgetTokens() : 2 * now.tokens();
  }

  /**
   * Settles the length of a run that has finished, and says what its loops have left out.
   *
   * @param stoppedBy the worker whose script has asked for the end; null if none has
   */
  List<Verdict.Finding> finish(@Nullable RegisteredWorker stoppedBy) {
    boolean stopped = stoppedBy != null;
    List<Verdict.Finding> findings = new ArrayList<>();
    if (!budget.measuresTokens()) {
      return findings;
    }
    long limit = config.now().tokens();
    boolean asked = !stopped && (usedUp || loops.tokensGiven());
    monitor.budget(asked ? limit : Math.max(1, monitor.now().tokens()));
    long left = loops.stepsLeft();
    if (stoppedBy != null) {
      findings.add(
          FindingKind.OTHER_LENGTH.of(
              Texts.format(
                  "The script of %s has ended the run with stop(), after %,d steps%s.",
                  monitor.machines().names(List.of(stoppedBy.id())),
                  monitor.now().localSteps(),
                  left > 0 ? Texts.format(" and %,d before the end of its loop", left) : "")));
    } else if (usedUp && loops.kind().isFinite() && left != 0) {
      findings.add(
          FindingKind.OTHER_LENGTH.of(
              Texts.format(
                  "The run's %,d tokens have ended the script's loop %s, so a schedule of its own"
                      + " has not ended either. Without --tokens, its epochs are trained whole.",
                  limit, left < 0 ? "early" : Texts.format("%,d steps before its end", left))));
    } else if (usedUp && !loops.tokensGiven() && loops.kind() == ScriptLoop.Kind.OWN) {
      findings.add(
          FindingKind.OTHER_LENGTH.of(
              Texts.format(
                  "The default of %,d tokens has ended the script's loop. Give --tokens, or loop"
                      + " over worker.share(loader, epochs=N), whose epochs are trained whole.",
                  limit)));
    }
    long lacking = loops.skipped() + (usedUp || stopped ? 0 : Math.max(0, left));
    if (lacking > 0 && model.loops().isPresent()) {
      findings.add(
          FindingKind.DATA_LEFT_OUT.of(
              Texts.format(
                  "%,d steps of the script's epochs are not in the model: all workers had left"
                      + " the loop before, or the steps were lost with a server.",
                  lacking)));
    }
    return findings;
  }
}
