package org.estafette.actor.server;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.estafette.actor.control.RegisteredWorker;
import org.estafette.actor.protocol.WorkerMessage;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.algorithm.ledger.LoopLedger;
import org.estafette.notice.Texts;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.ScriptData;
import org.estafette.training.monitor.ScriptProgress.Saved;
import org.estafette.training.process.LoopAnswer;
import org.estafette.training.process.ScriptLoop;
import org.estafette.training.process.ScriptLoop.Kind;
import org.estafette.training.record.summary.FindingKind;
import org.jspecify.annotations.Nullable;

/**
 * Follows the loops of the users' scripts. All scripts go through the same loops, and the first
 * leading one to begin a loop says how many steps it has. The run's ledger then hands out those
 * steps, and no more. See {@link ScriptEndings} for who leads. Used by the actor's thread.
 */
final class ScriptLoops {
  /** A script that reads ahead takes a few steps after a loop. More than this are its own loop. */
  private static final int STRAY_STEPS = 256;

  private final RunMonitor monitor;
  private final ModelSteps model;
  private final Consumer<String> warn;
  private final BiConsumer<PeerId, String> dismiss;

  /** The loop that each worker has last reported. */
  private final Map<PeerId, ScriptLoop> told = new HashMap<>();

  /** The workers that were not leading when they reported their loop. */
  private final Set<PeerId> followers = new HashSet<>();

  /** The first follower's data, until a leading script reports its own; otherwise null. */
  private @Nullable ScriptData ofFollower;

  /** The latest loop; null before the first. */
  private @Nullable Saved latest;

  /** The report of the script that began the latest loop; null if that was before a resume. */
  private @Nullable ScriptLoop first;

  /** The worker of that script, and the run's steps at that time. */
  private @Nullable PeerId firstWorker;

  private double firstAt;
  private Kind kind = Kind.OWN;
  private boolean tokensGiven;
  private boolean warnedOfData;
  private Loop open = Loop.UNKNOWN;

  /**
   * @param tokensGiven whether the user has set the run's tokens
   * @param warn shows a warning
   * @param dismiss sends a worker away, for that reason
   */
  ScriptLoops(
      RunMonitor monitor,
      ModelSteps model,
      boolean tokensGiven,
      Consumer<String> warn,
      BiConsumer<PeerId, String> dismiss) {
    this.dismiss = dismiss;
    this.monitor = monitor;
    this.model = model;
    this.warn = warn;
    this.latest = monitor.scripts().saved();
    this.tokensGiven = tokensGiven || (latest != null && latest.tokensGiven());
  }

  /** Tells a registering worker its slot, and the steps that were taken in that slot. */
  void place(RegisteredWorker worker) {
    long steps = model.loops().map(ledger -> ledger.stepsOf(worker.id())).orElse(0L);
    worker.tell(new WorkerMessage.ScriptPlaced(worker.id().slot(), worker.incarnation(), steps));
  }

  /** Whether that loop of a follower is one that no leading script has begun yet. */
  boolean awaitsLeader(ScriptLoop loop) {
    Saved now = latest;
    if (loop.kind().isOwn() || (now != null && now.loop() < 0 && ofFollower == null)) {
      return false; // A script that draws its own batches has no loops to follow.
    }
    // The first loop cannot wait, because the leader's first round may wait for the follower's.
    return loop.number() > (now == null ? 0 : Math.max(0, now.loop()));
  }

  /** Whether that loop would begin before the latest one is over. */
  boolean wouldCut(ScriptLoop loop) {
    return first != null && !loop.kind().isOwn() && loop.number() > first.number() && !isOver();
  }

  /**
   * Answers a script that begins a loop, or has learned more about its current one.
   *
   * @param inItsModel the steps that the script's model holds. The script must fetch the model
   *     before it leaves a loop that the others have trained meanwhile.
   * @param leads whether the script decides the run's loops
   */
  LoopAnswer begin(PeerId worker, ScriptLoop loop, double inItsModel, boolean leads) {
    Saved before = latest;
    boolean anew = leads && replacesFirst(worker, loop);
    first = anew ? null : first;
    boolean past = before != null && !loop.kind().isOwn() && loop.number() < before.loop();
    if (before != null && !past && !anew) {
      // A follower that came first decides only how many batches make a step.
      boolean overrules = leads && ofFollower != null;
      Optional<LoopAnswer> objection =
          compare(worker, loop, before).filter(answer -> !overrules || answer.width() > 0);
      if (objection.isPresent()) {
        return objection.get();
      }
    }
    told.put(worker, loop);
    model.loops().ifPresent(ledger -> ledger.parts(worker, Math.max(1, loop.parts())));
    if (leads) {
      followers.remove(worker);
    } else {
      followers.add(worker);
    }
    boolean unled = first == null;
    Saved now = past && before != null ? before : leads ? note(worker, loop) : follow(worker, loop);
    if (leads && unled) {
      checkFollowers(now);
    }
    reopen();
    long end = now.steps() < 0 ? -1 : now.start() + now.steps();
    // A script that draws its own batches does not tell where its schedule would have to end.
    long scheduled = loop.kind() == Kind.FINITE && now.loop() < 0 ? Loop.ENDLESS : Math.max(0, end);
    return new LoopAnswer(
        "",
        0,
        now.start(),
        past,
        Math.min(done(), Math.max(inItsModel, now.start())),
        now.skipped(),
        end,
        unlimited() ? scheduled : 0);
  }

  private Optional<LoopAnswer> compare(PeerId worker, ScriptLoop loop, Saved before) {
    ScriptData data = ofFollower == null ? before.data() : ofFollower;
    ScriptComparison both = new ScriptComparison(loop.data(), data, model.loops().isPresent());
    Optional<String> refusal = both.otherTensors();
    if (refusal.isPresent() || loop.kind().isOwn() || isNew(loop, before)) {
      return refusal.map(LoopAnswer::refused);
    }
    if (both.needsOtherWidth()) {
      return Optional.of(LoopAnswer.recount(data.width()));
    }
    // A resumed run may have other data, and an endless loop only repeats some samples sooner.
    if (first != null && loop.kind().isFinite() && both.otherLength().isPresent()) {
      return both.otherLength().map(LoopAnswer::refused);
    }
    // After a resume, other data may be intended, but another split of the same data is not.
    if (both.otherSamples().isPresent() && (first != null || both.isOtherSplit())) {
      return both.otherSamples().map(LoopAnswer::refused);
    }
    if (ofFollower == null) {
      both.otherLength().or(both::otherSamples).ifPresent(why -> dataDiffers(worker, why));
    }
    return Optional.empty();
  }

  /** The loop that applies to a follower, whose report changes nothing for the others. */
  private Saved follow(PeerId worker, ScriptLoop loop) {
    boolean own = loop.kind().isOwn();
    Saved now = latest;
    if (now == null || (ofFollower != null && !own && isNew(loop, now))) {
      long start = own ? 0 : (long) Math.ceil(done());
      ofFollower = ofFollower == null ? loop.data() : ofFollower;
      now = saved(own ? -1 : loop.number(), start, -1, 0, loop.kind(), ScriptData.NONE);
      save(now);
    }
    if (own) {
      return now;
    }
    if (isNew(loop, now)) {
      return next(loop, now);
    }
    boolean known = first != null && now.steps() >= 0;
    if (known && loop.steps() > now.steps()) {
      dataDiffers(
          worker,
          Texts.format(
              "its loop has %,d steps, and the run trains the %,d of its own (expected the same"
                  + " epochs in every worker)",
              loop.steps(), now.steps()));
    }
    return known
        ? now
        : saved(now.loop(), now.start(), loop.steps(), now.skipped(), loop.kind(), now.data());
  }

  /** Compares the followers that came before the first leading script with that script. */
  private void checkFollowers(Saved now) {
    for (PeerId worker : List.copyOf(followers)) {
      ScriptLoop loop = told.get(worker);
      if (loop != null && (loop.kind().isOwn() || loop.number() >= now.loop())) {
        compare(worker, loop, now)
            .map(a -> a.width() > 0 ? "it has other ranks than the run; join again" : a.refusal())
            .ifPresent(why -> dismiss.accept(worker, why));
      }
    }
  }

  /** Whether the loops of all leading scripts are of such a kind. */
  private boolean allLeading(Predicate<Kind> kind) {
    return told.entrySet().stream()
        .allMatch(e -> followers.contains(e.getKey()) || kind.test(e.getValue().kind()));
  }

  private void dataDiffers(PeerId worker, String why) {
    if (!warnedOfData) {
      warnedOfData = true;
      String text = "The data of " + worker + " differs: " + why + ".";
      warn.accept(text);
      monitor.findings().add(FindingKind.DATA_DIFFERS.of(text));
    }
  }

  private static boolean isNew(ScriptLoop loop, Saved before) {
    return loop.number() > before.loop();
  }

  private void takeAsFirst(PeerId worker, ScriptLoop loop) {
    first = loop;
    firstWorker = worker;
    firstAt = done();
    kind = loop.kind();
  }

  /** Whether the script that began the latest loop had only looked at a batch, and begins anew. */
  private boolean replacesFirst(PeerId worker, ScriptLoop loop) {
    return first != null
        && worker.equals(firstWorker)
        && !loop.kind().isOwn()
        && loop.number() == first.number()
        && loop.start() < 0
        && done() == firstAt;
  }

  private Saved note(PeerId worker, ScriptLoop loop) {
    Saved before = ofFollower != null && loop.kind().isOwn() ? null : latest;
    ofFollower = null;
    Saved now;
    if (loop.kind().isOwn()) {
      // A script's own loop has no number, so it only stands in until the first shared loop.
      ScriptData data = before == null ? loop.data() : before.data();
      now = before != null && before.loop() >= 0 ? before : saved(-1, 0, -1, 0, loop.kind(), data);
    } else if (before == null || isNew(loop, before)) {
      now = next(loop, before);
      takeAsFirst(worker, loop);
    } else if (first == null) {
      // After a resume, the script may have other epochs than the checkpoint's had.
      takeAsFirst(worker, loop);
      now = saved(before.loop(), before.start(), loop.steps(), before.skipped(), kind, loop.data());
    } else {
      long steps = Math.max(before.steps(), loop.steps());
      now = saved(before.loop(), before.start(), steps, before.skipped(), kind, before.data());
    }
    save(now);
    return now;
  }

  private Saved next(ScriptLoop loop, @Nullable Saved before) {
    long done = (long) Math.ceil(done());
    long end = before == null || before.steps() < 0 ? done : before.start() + before.steps();
    // After a takeover, the scripts may be in a later loop than the checkpoint.
    long start = first == null && loop.start() >= 0 ? loop.start() : Math.max(end, done);
    long skipped = (before == null ? 0 : before.skipped()) + Math.max(0, start - done);
    return saved(loop.number(), start, loop.steps(), skipped, loop.kind(), loop.data());
  }

  private Saved saved(int loop, long start, long steps, long skipped, Kind of, ScriptData data) {
    return new Saved(loop, start, steps, skipped, of.isFinite() && !tokensGiven, tokensGiven, data);
  }

  private void save(Saved now) {
    latest = now;
    monitor.scripts().save(now);
  }

  /** A script whose loop has no end must not run out of steps, whatever the others do. */
  private void reopen() {
    Saved now = latest;
    if (now == null || first == null) {
      return;
    }
    boolean ends = now.steps() >= 0 && allLeading(Kind::ends);
    Loop loop =
        new Loop(now.start(), ends ? now.start() + now.steps() : Loop.ENDLESS, first.stretch());
    if (!loop.equals(open)) {
      open = loop;
      model.loops().ifPresent(ledger -> ledger.open(loop));
      model.loopsChanged();
    }
  }

  void gone(PeerId worker) {
    followers.remove(worker);
    if (told.remove(worker) != null) {
      reopen();
    }
  }

  /** Records that the user has changed the run's tokens, which from now on limit the run. */
  void limit() {
    tokensGiven = true;
    Saved now = latest;
    if (now != null) {
      save(saved(now.loop(), now.start(), now.steps(), now.skipped(), kind, now.data()));
    }
  }

  /** Whether all steps of the latest loop are in the model, so that the workers get no more. */
  boolean isOver() {
    return model.loops().filter(ledger -> ledger.done() >= open.end()).isPresent()
        && !model.holdsBack();
  }

  /** Whether the run goes on until its scripts end. */
  boolean unlimited() {
    if (tokensGiven || latest == null || !latest.unlimited()) {
      return false;
    }
    boolean isBeyond =
        latest.steps() >= 0 && done() > latest.start() + latest.steps() + STRAY_STEPS;
    return !isBeyond || allLeading(Kind::isFinite);
  }

  boolean tokensGiven() {
    return tokensGiven;
  }

  Kind kind() {
    return kind;
  }

  /** The steps that are in the model or were skipped. */
  double done() {
    return model.loops().map(LoopLedger::done).orElseGet(() -> monitor.now().batches());
  }

  /** About the step at which the latest loop ends; 0 if nobody knows. */
  long expectedEnd() {
    if (latest == null || first == null) {
      return 0;
    }
    long steps = latest.steps() >= 0 ? latest.steps() : first.expected();
    return steps > 0 ? latest.start() + steps : 0;
  }

  /** The steps of the latest loop that are not in the model; negative if that is not known. */
  long stepsLeft() {
    return latest == null || latest.steps() < 0
        ? -1
        : Math.max(0, (long) Math.ceil(latest.start() + latest.steps() - done()));
  }

  /** The steps that earlier loops have left out. */
  long skipped() {
    return latest == null ? 0 : latest.skipped();
  }

  /** Whether the worker's script could divide its batches, and has not asked for that. */
  boolean couldDivide(PeerId worker) {
    ScriptLoop loop = told.get(worker);
    return loop != null && loop.parts() == 0 && model.loops().isPresent();
  }
}
