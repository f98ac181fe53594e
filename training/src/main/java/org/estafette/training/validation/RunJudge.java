package org.estafette.training.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.estafette.algorithm.data.ExampleDataset;
import org.estafette.algorithm.method.StrategyKind;
import org.estafette.algorithm.peer.PeerLedger;
import org.estafette.notice.Texts;
import org.estafette.training.config.RunConfig;
import org.estafette.training.feed.Feed;
import org.estafette.training.method.ConfiguredPeers;
import org.estafette.training.monitor.LossWatch;
import org.estafette.training.monitor.RunMonitor;
import org.estafette.training.monitor.WorkGaps;
import org.estafette.training.plan.EngineKind;
import org.estafette.training.plan.FeedKind;
import org.estafette.training.plan.ProtectionKind;
import org.estafette.training.record.NumberFormats;
import org.estafette.training.record.summary.DiscardedWork;
import org.estafette.training.record.summary.Exchanges;
import org.estafette.training.record.summary.FindingKind;
import org.estafette.training.record.summary.FineTuneResult;
import org.estafette.training.record.summary.Trend;
import org.estafette.training.record.summary.Verdict;
import org.estafette.training.record.summary.WorkerDoubt;
import org.estafette.training.run.RunParts;

/**
 * Gives the verdict at the end of every run, for its last lines, summary, report and dashboard.
 *
 * <p>Chance is judged by McNemar's exact test for right and wrong, and by Student's for other marks
 * and for batches whose losses disagree. A run that was stopped is judged by its latest validation,
 * with a wider margin above its lowest loss.
 */
public final class RunJudge {
  private static final int NAMED_HOSTS = 8;
  private static final String RESUME = " Resume it to train to the end.";
  private static final Set<String> HARM =
      Set.of(
          FindingKind.WORSE_THAN_START.key(),
          FindingKind.WORSE_THAN_BEST.key(),
          FindingKind.DIVERGED.key());

  private final RunParts parts;
  private final RunConfig config;
  private final RunMonitor monitor;
  private final RunMonitor.Snapshot end;
  private final WorkGaps gaps;
  private final List<Verdict.Finding> findings = new ArrayList<>();

  private RunJudge(RunParts parts, RunMonitor monitor) {
    this.parts = parts;
    this.config = parts.config();
    this.monitor = monitor;
    this.end = monitor.now();
    this.gaps = monitor.gaps();
  }

  /**
   * @param whyStopped why the run has ended before its budget was used up; empty if it has not
   * @param saved whether its last checkpoint is written
   */
  public static Verdict judge(
      RunParts parts, RunMonitor monitor, String whyStopped, boolean saved) {
    RunJudge judge = new RunJudge(parts, monitor);
    boolean finished = whyStopped.isEmpty();
    if (!finished) {
      judge.stopped(whyStopped);
    }
    judge.findings.addAll(monitor.findings().all());
    Verdict.Recommended recommended = judge.model();
    if (finished) {
      judge.finalValidation();
    } else if (saved && recommended == Verdict.Recommended.LAST) {
      judge.validationAtStop();
    }
    judge.answers();
    judge.steps(saved);
    judge.data();
    judge.findings.addAll(monitor.scripts().findings());
    if (finished) { // Nobody expects all the work of a run that was stopped.
      judge.length();
      judge.shards();
      judge.machines();
    }
    return new Verdict(
        saved || recommended == Verdict.Recommended.BEST ? recommended : Verdict.Recommended.NONE,
        judge.findings);
  }

  /** Whether a verdict finds the last model worse than an earlier one. */
  public static boolean findsHarm(Verdict verdict) {
    return verdict.findings().stream().anyMatch(finding -> HARM.contains(finding.kind()));
  }

  /**
   * The verdict on a run that has diverged, with its last healthy checkpoint.
   *
   * @param isLast whether that is also its last one
   */
  public static Verdict naming(Verdict verdict, String healthy, boolean isLast) {
    String sentence = " Its last healthy checkpoint is " + healthy + ".";
    List<Verdict.Finding> all = new ArrayList<>(verdict.findings());
    all.replaceAll(each -> new Verdict.Finding(each.kind(), each.text().replace(RESUME, "")));
    if (all.stream().noneMatch(finding -> finding.text().endsWith(sentence))) {
      Verdict.Finding known = all.stream().filter(FindingKind.DIVERGED::is).findAny().orElse(null);
      all.remove(known);
      all.add(
          FindingKind.DIVERGED.of(
              (known == null ? "The run has diverged." : known.text()) + sentence));
    }
    boolean wrong =
        verdict.recommended() == Verdict.Recommended.LAST
            && !isLast
            && all.stream().anyMatch(FindingKind.NOT_VALIDATED::is);
    return new Verdict(wrong ? Verdict.Recommended.NONE : verdict.recommended(), all);
  }

  private void add(FindingKind kind, String format, Object... values) {
    findings.add(kind.of(String.format(Locale.ROOT, format, values)));
  }

  private void stopped(String why) {
    add(FindingKind.STOPPED, "The run was stopped %s: %s.%s", after(end.tokens()), why, RESUME);
  }

  /** A run with rewards only estimates its tokens, and shows none to the user. */
  private String after(long tokens) {
    long planned = Math.max(1, monitor.work().plannedTokens());
    // Rounding down keeps a run that has work left below 100 %.
    double percent = Math.floor(1000.0 * tokens / planned) / 10;
    String share = tokens > 0 && percent == 0 ? "under 0.1 %" : Texts.format("%.1f %%", percent);
    return config.rewards().enabled()
        ? "after " + share + " of the training"
        : Texts.format("after %,d of %,d tokens (%s)", tokens, planned, share);
  }

  private Verdict.Recommended model() {
    LossWatch watch = monitor.lossWatch();
    Optional<Trend> trend = watch.trend();
    String doubted =
        monitor.doubts().all().stream()
            .filter(d -> d.goodVersion() != null)
            .map(WorkerDoubt::name)
            .reduce((_, later) -> later)
            .orElse(null);
    trend.ifPresent(t -> findings.addAll(t.findings(doubted)));
    Verdict.Recommended recommended =
        trend.map(Trend::recommended).orElse(Verdict.Recommended.LAST);
    Verdict former = watch.formerVerdict().orElse(null);
    if (former != null
        && findings.addAll(
            former.findings().stream().filter(f -> HARM.contains(f.kind())).toList())) {
      recommended = former.recommended();
    }
    // Without both validations, only the training loss compares the end with the start.
    boolean compared = trend.filter(t -> t.complete() && t.before() != null).isPresent();
    if (!compared && recommended == Verdict.Recommended.LAST && watch.trainingAlarm().isPresent()) {
      boolean earlier = trend.filter(t -> t.before() != null && t.usefulBest() != null).isPresent();
      recommended = earlier ? Verdict.Recommended.BEST : Verdict.Recommended.NONE;
      add(
          FindingKind.DIVERGED,
          "The run has diverged: its %s. %s Next time, lower the learning rate.",
          watch.trainingAlarm().get(),
          earlier ? "Use the best checkpoint instead of the last." : "Do not use its model.");
    }
    return recommended;
  }

  private void finalValidation() {
    LossWatch watch = monitor.lossWatch();
    if (watch.trend().filter(Trend::complete).isPresent() && !watch.lastValidationFailed()) {
      return;
    }
    boolean scriptNeverDid =
        EngineKind.of(config) == EngineKind.SCRIPT
            && watch.trend().isEmpty()
            && !watch.lastValidationFailed();
    add(
        FindingKind.NOT_VALIDATED,
        scriptNeverDid
            ? "The final model was not validated, because your program has reported no validation"
                + " loss. Measure it before you use it."
            : "The final model was not validated, so any held-out figure is that of an earlier one."
                + " Measure it before you use it.");
  }

  /** A stop does not wait for a validation, so the last model has rarely had one. */
  private void validationAtStop() {
    LossWatch watch = monitor.lossWatch();
    boolean earlier = watch.trend().isPresent();
    if (!earlier || watch.validatedTokens() != end.tokens()) {
      add(
          FindingKind.NOT_VALIDATED,
          "The last model was not validated%s. Measure it before you use it.",
          earlier ? "; the latest validation was " + after(watch.validatedTokens()) : "");
    }
  }

  private void answers() {
    FineTuneResult fineTune = monitor.fineTune();
    if (fineTune != null) {
      fineTune.answerWarnings().forEach(text -> findings.add(FindingKind.ANSWERS.of(text)));
    }
  }

  private void steps(boolean saved) {
    long counted = end.localSteps();
    long kept = gaps.savedSteps().orElse(counted);
    if (!saved && counted > 0) {
      add(
          FindingKind.STEPS_MISSING,
          "The model after these %,d steps is not saved. A resume begins at the checkpoint before,"
              + " if there is one.",
          counted);
    } else if (kept < counted) {
      add(
          FindingKind.STEPS_MISSING,
          "The saved model has %,d of the %,d steps that were counted; the others were lost with a"
              + " server.",
          kept,
          counted);
    }
    if (counted > 0) {
      surplusSteps().forEach(why -> add(FindingKind.STEPS_MISSING, "%s", why));
    }
    WorkGaps.Lasting lasting = gaps.lasting();
    if (lasting.divergedSteps() > 0) {
      add(
          FindingKind.STEPS_MISSING,
          "The model lacks %,d of the %,d steps, because their rounds gave NaN or infinity, or were"
              + " far too large. Lower --lr, and see in the report whose rounds were refused.",
          lasting.divergedSteps(),
          counted);
    }
    Exchanges exchanges = end.updates().exchanges();
    // Overlapped workers have no message for their first round.
    long expected = config.peers().overlap() ? 2L * config.workers().count() : 0;
    if (exchanges != null
        && exchanges.held() > expected
        && config.withoutServer()
        && ConfiguredPeers.handOver(config) == PeerLedger.HandOver.THROUGH_MEAN) {
      add(
          FindingKind.STEPS_MISSING,
          "Rounds have gone without %,d of their neighbours' messages, and %s does not make up for"
              + " those, so the model may lack work. Use the default method where workers come and"
              + " go.",
          exchanges.held(),
          config.peerMethod());
    }
    int lost = lasting.lostWorkers();
    if (lost > 0) {
      add(
          FindingKind.STEPS_MISSING,
          "The model may lack the last rounds of %s, which went without handing in %s work. It has"
              + " what the neighbours had received.",
          lost == gaps.lost().size()
              ? monitor.machines().names(gaps.lost())
              : lost == 1 ? "a worker" : lost + " workers",
          lost == 1 ? "its" : "their");
    }
  }

  private List<String> surplusSteps() {
    return parts.plan().choices().stream()
        .flatMap(choice -> choice.surplusSteps().stream())
        .toList();
  }

  private void data() {
    if (parts.dataset() instanceof ExampleDataset packed && packed.examples().leftOut() > 0) {
      add(
          FindingKind.DATA_LEFT_OUT,
          "The run left out %,d of the data's records as broken, too long, or with nothing to"
              + " learn. Its first lines say which.",
          packed.examples().leftOut());
    }
    long all = Math.max(1, Math.round(end.batches()));
    Map<String, Long> hosts = monitor.work().otherDataSteps();
    long inPlace =
        hosts.values().stream().mapToLong(Long::longValue).sum() - monitor.work().extraSteps();
    if (inPlace > 0) {
      // A run that has gone back to a checkpoint has counted some steps twice.
      long other = Math.min(all, inPlace);
      add(
          FindingKind.DATA_LEFT_OUT,
          "%,d of %,d steps (%s) were not on the run's data, but on the --data of %s.",
          other,
          all,
          NumberFormats.percent((double) other / all),
          hosts.size() > NAMED_HOSTS
              ? hosts.size() + " machines"
              : String.join(", ", hosts.keySet()));
    }
    DiscardedWork wasted = end.updates().wasted();
    boolean undealt = EngineKind.of(config) == EngineKind.SCRIPT && !parts.feed().queued();
    if (wasted != null && config.withoutServer() && undealt) {
      add(
          FindingKind.DATA_LEFT_OUT,
          "The run has gone back by %,d steps, whose batches your program may not have read again.",
          wasted.steps());
    }
    long irregular = gaps.lasting().irregularSteps();
    if (irregular > 0) {
      add(
          FindingKind.DATA_LEFT_OUT,
          "Up to %,d steps have repeated samples or left others out: they came from a worker that"
              + " was given up as stuck.",
          irregular);
    }
  }

  /** Rounding to whole steps is not worth a word. */
  private void length() {
    long planned = monitor.work().plannedTokens();
    long more = end.tokens() - planned;
    // Steps of examples differ in size, so the last one may be larger than the mean.
    long wholeSteps = Math.round(end.batches());
    long rounding = Math.max(2 * end.tokens() / Math.max(1, wholeSteps), planned / 100);
    // A run by epochs has counted its steps, so whatever is missing is a part of the data.
    boolean epochs = !config.epochs().off();
    if (more >= rounding || more < (epochs ? 0 : -rounding)) {
      add(
          epochs && more < 0 ? FindingKind.DATA_LEFT_OUT : FindingKind.OTHER_LENGTH,
          "The run trained on %,d tokens instead of the planned %,d%s.",
          end.tokens(),
          planned,
          more > 0 ? whyLonger() : whyShorter());
    }
  }

  private String whyLonger() {
    return config.withoutServer() && config.epochs().off()
        ? ": without a server only whole rounds are trained; a lower local-steps.count comes closer"
        : "";
  }

  private String whyShorter() {
    Optional<String> budget = ProtectionKind.budget(config);
    if (budget.isPresent()) {
      return ": " + budget.get() + " does not cover another round";
    }
    if (EngineKind.of(config) == EngineKind.SCRIPT) {
      return ": your program ended, or ran out of data";
    }
    return config.epochs().off() ? "" : ", so a part of the data was left out";
  }

  /** An unused shard matters if shards differ, or if the run was long enough for all the data. */
  private void shards() {
    if (parts.plan().feed() != FeedKind.SHARDS
        || !surplusSteps().isEmpty()
        || end.start().tokensBefore() > 0) {
      return;
    }
    int all = parts.feed().shards();
    long unused = gaps.unusedShards(all);
    if (unused > 0
        && (!config.hasDefault("data.partition")
            || end.tokens() >= Feed.size(config, parts.dataset()))) {
      add(
          FindingKind.DATA_LEFT_OUT,
          "Nobody has trained on %,d of the data's %,d shards. Lower shards.count, or see to it"
              + " that each has a worker.",
          unused,
          all);
    }
  }

  private void machines() {
    if (end.tokens() == end.start().tokensBefore()) {
      return; // It was resumed only for its last validation.
    }
    String since = end.start().tokensBefore() > 0 ? " since the resume" : "";
    int workers = config.workers().count();
    if (!gaps.idle().isEmpty()) {
      add(
          FindingKind.IDLE_MACHINE,
          "The run counted on %s, which added nothing to the model%s. The report's events give the"
              + " cause; if it only came too late, train for longer.",
          monitor.machines().names(gaps.idle()),
          since);
    } else if ((config.withoutServer() || config.strategyKind() == StrategyKind.SYNC)
        && gaps.contributors() < workers) {
      add(
          FindingKind.IDLE_MACHINE,
          "The run waited for %,d workers, but only %,d added to the model%s.",
          workers,
          gaps.contributors(),
          since);
    }
    if (gaps.absentNodes() > 0) {
      add(
          FindingKind.IDLE_MACHINE,
          "The run began without %,d of the %,d nodes that it waited for (workers.await-nodes).",
          gaps.absentNodes(),
          config.workers().awaitNodes());
    }
  }
}
