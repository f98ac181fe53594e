package org.estafette.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.estafette.algorithm.ledger.Range;
import org.estafette.algorithm.peer.LedgerEntry;
import org.estafette.history.PeerHistoryChecker.Part;
import org.estafette.history.Violation.Guarantee;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Follows one coordinator of a run without a server sample by sample. None may count twice, the run
 * may only go on from a mean that it has taken, and a finished run must lack none.
 */
final class SampleCheck {
  private final Findings findings;
  private final LedgerEntry.Restored start;

  /** The means that it has taken, or begun with. */
  private final List<Model> means = new ArrayList<>();

  /** The rounds that count, of those since it began or went back. */
  private final List<LedgerEntry.Round> rounds = new ArrayList<>();

  /** The steps of the data that were handed out again as whole batches. */
  private final Set<Long> repeated = new HashSet<>();

  private SampleSet done;
  private long skipped;
  private LedgerEntry.@Nullable Finished finished;
  private boolean meanIsLast;
  private int counted;
  private int withdrawn;
  private int returns;

  /**
   * The samples in a model.
   *
   * @param skipped the samples before this one need not be in it
   */
  private record Model(long version, SampleSet samples, long skipped) {
    SampleSet withSkipped(SampleSet some) {
      SampleSet all = some.copy();
      all.add(new Range(0, skipped));
      return all;
    }

    boolean is(LedgerEntry.Restored state) {
      return version == state.version()
          && withSkipped(samples).ranges().equals(withSkipped(samplesOf(state)).ranges());
    }
  }

  private SampleCheck(Findings findings, LedgerEntry.Restored start) {
    this.findings = findings;
    this.start = start;
    this.done = samplesOf(start);
    means.add(new Model(start.version(), done.copy(), 0));
  }

  /** Checks the coordinators of a run, of which each resume has another. */
  static PeerHistoryChecker.Rounds check(List<Part> parts, Findings findings) {
    List<SampleCheck> all = new ArrayList<>();
    for (Part part : parts) {
      SampleCheck check = null;
      for (PeerEvent event : part.events()) {
        if (event instanceof PeerEvent.Entered(double at, LedgerEntry entry)) {
          if (check != null) {
            check.accept(at, entry);
          } else if (entry instanceof LedgerEntry.Restored first) {
            check = new SampleCheck(findings, first);
          }
        }
      }
      if (check != null) {
        check.checkEnd(part.closed());
        all.add(check);
      }
    }
    all.forEach(check -> check.checkStart(all));
    return new PeerHistoryChecker.Rounds(
        all.stream().mapToInt(c -> c.counted).sum(),
        all.stream().mapToInt(c -> c.withdrawn).sum(),
        all.stream().mapToInt(c -> c.returns).sum(),
        all.stream()
            .max(
                Comparator.<SampleCheck>comparingLong(c -> c.start.version())
                    .thenComparingLong(c -> c.done.count()))
            .map(SampleCheck::steps)
            .orElse(new HistoryChecker.StepCount(0, 0)));
  }

  private static SampleSet samplesOf(LedgerEntry.Restored state) {
    SampleSet samples = new SampleSet();
    samples.add(
        new Range(0, state.samples() + state.open().stream().mapToLong(Range::count).sum()));
    state.open().forEach(samples::remove);
    return samples;
  }

  private void accept(double at, LedgerEntry entry) {
    switch (entry) {
      case LedgerEntry.Counted(var round) -> count(at, round);
      case LedgerEntry.Withdrawn(var round) -> {
        withdrawn++;
        if (takeOut(at, round, done)) {
          rounds.remove(rounds.lastIndexOf(round));
        }
      }
      case LedgerEntry.Repeated(int shard, long step) -> {
        long inData = step * start.shards() + shard;
        repeated.add(inData);
        done.remove(new Range(inData * start.batch(), (inData + 1) * start.batch()));
      }
      case LedgerEntry.Skipped(long before) -> skipped = Math.max(skipped, before);
      case LedgerEntry.Mean(long version, var lacks) -> {
        SampleSet samples = done.copy();
        lacks.forEach(round -> takeOut(at, round, samples));
        means.add(new Model(version, samples, skipped));
      }
      case LedgerEntry.Restored state -> goBack(at, state);
      case LedgerEntry.Finished end -> finished = end;
    }
    meanIsLast = entry instanceof LedgerEntry.Mean;
    if (entry instanceof LedgerEntry.Counted
        || entry instanceof LedgerEntry.Withdrawn
        || entry instanceof LedgerEntry.Restored) {
      finished = null;
    }
  }

  private void count(double at, LedgerEntry.Round round) {
    counted++;
    rounds.add(round);
    for (Range range :
        start.shards() == 0
            ? List.of(new Range(done.end(), done.end() + round.samples()))
            : inData(round)) {
      long twice = done.add(range);
      findings.check(
          twice < 0,
          Guarantee.EACH_STEP_ONCE,
          at,
          () -> name(round) + " and another round have both trained on " + name(twice));
    }
  }

  /** Takes a round's samples out of a set; returns whether the round counts. */
  private boolean takeOut(double at, LedgerEntry.Round round, SampleSet from) {
    if (!findings.check(
        rounds.lastIndexOf(round) >= 0,
        Guarantee.EACH_STEP_ONCE,
        at,
        () -> name(round) + " was taken out of the count (expected a round that counts)")) {
      return false;
    }
    if (start.shards() == 0) {
      // Samples that are only counted have no place of their own, so any will do.
      from.remove(new Range(from.end() - round.samples(), from.end()));
    } else {
      inData(round).stream()
          .filter(part ->
              part.count() == start.batch() || !repeated.contains(part.from() / start.batch()))
          .forEach(from::remove);
    }
    return true;
  }

  /** The places of a round's samples in the data, step by step. */
  private List<Range> inData(LedgerEntry.Round round) {
    List<Range> parts = new ArrayList<>();
    long batch = start.batch();
    long end = round.first() + round.samples();
    for (long step = round.first() / batch; step * batch < end; step++) {
      long shift = (step * start.shards() + round.shard() - step) * batch;
      parts.add(
          new Range(
              Math.max(round.first(), step * batch) + shift,
              Math.min(end, (step + 1) * batch) + shift));
    }
    return parts;
  }

  private void goBack(double at, LedgerEntry.Restored state) {
    returns++;
    Model mean = means.getLast();
    findings.check(mean.is(state), Guarantee.MEAN_HAS_ITS_SAMPLES, at, () -> other(state, mean));
    done = samplesOf(state);
    rounds.clear();
    repeated.clear();
  }

  /** A resumed run is believed if nobody has recorded the mean with which it begins. */
  private void checkStart(List<SampleCheck> all) {
    List<Model> saved =
        all.stream()
            .filter(c -> c != this)
            .flatMap(c -> c.means.stream().skip(1))
            .filter(mean -> mean.version() == start.version())
            .toList();
    findings.check(
        saved.isEmpty() || saved.stream().anyMatch(mean -> mean.is(start)),
        Guarantee.MEAN_HAS_ITS_SAMPLES,
        0,
        () -> other(start, saved.getLast()));
  }

  private static String other(LedgerEntry.Restored state, Model mean) {
    return Texts.format(
        "the run goes on from version %s with the samples %s (expected its mean of version %s, with"
            + " %s)",
        state.version(), text(samplesOf(state)), mean.version(), text(mean.samples()));
  }

  private static String text(SampleSet samples) {
    return samples.ranges().stream().map(r -> r.from() + "–" + (r.to() - 1)).toList().toString();
  }

  private void checkEnd(boolean closed) {
    if (finished instanceof LedgerEntry.Finished(long total, boolean inOrder)) {
      // The final model is the last mean, unless the coordinator was killed before it took that.
      Model model = closed && meanIsLast ? means.getLast() : new Model(0, done, skipped);
      SampleSet samples = model.withSkipped(model.samples());
      findings.check(
          (inOrder ? samples.firstMissing() : samples.count()) >= total,
          Guarantee.NO_SAMPLE_MISSING,
          Double.NaN,
          () ->
              Texts.format(
                  "the run has finished with %s samples%s (expected all %s)",
                  samples.count(),
                  inOrder ? ", without " + name(samples.firstMissing()) : "",
                  total));
      done = model.samples();
    }
  }

  private HistoryChecker.StepCount steps() {
    SampleSet all = new Model(0, done, skipped).withSkipped(done);
    return new HistoryChecker.StepCount(
        done.count() / start.batch(), Math.ceilDiv(all.end() - all.count(), start.batch()));
  }

  private static String name(LedgerEntry.Round round) {
    return "round " + round.round() + " of worker-" + round.slot();
  }

  private String name(long sample) {
    return "sample " + sample % start.batch() + " of step " + sample / start.batch();
  }
}
