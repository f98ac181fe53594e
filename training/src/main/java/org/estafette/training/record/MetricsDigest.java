package org.estafette.training.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A run's own history in a bounded number of lines, however long its log is. What a resume has
 * undone is left out. A short run has all its other lines; for a long one, see {@link KeptLines}.
 *
 * @param lines in the order of the log
 * @param omittedEvents how many older events of workers and of the run it lacks
 */
public record MetricsDigest(List<Metric> lines, long omittedEvents) {
  /** Reading less than this takes no longer than reading a saved digest. */
  private static final long WORTH_SAVING = 16_000_000;

  /** Copies the list. */
  public MetricsDigest {
    lines = List.copyOf(lines);
  }

  /**
   * Reads a log, even while it is being written. A missing one has no lines.
   *
   * @throws IOException if it cannot be read, or a line other than the last is damaged
   */
  static MetricsDigest of(Path log) throws IOException {
    return read(log, OwnLines.ALL);
  }

  /** The same for a run that goes on from a checkpoint of that time. */
  public static List<Metric> upTo(Path log, double seconds) throws IOException {
    return read(log, seconds).lines().stream().filter(line -> line.seconds() <= seconds).toList();
  }

  /** Its progress points. */
  List<Metric.ProgressPoint> progress() {
    return lines.stream()
        .filter(Metric.ProgressPoint.class::isInstance)
        .map(Metric.ProgressPoint.class::cast)
        .toList();
  }

  /** Whether the run was resumed after it had last stopped. */
  boolean resumedSinceItStopped() {
    for (Metric line : lines.reversed()) {
      if (line instanceof Metric.RunEvent e && e.kind() == Metric.RunKind.STOPPING) {
        return false;
      }
      if (OwnLines.isResume(line)) {
        return true;
      }
    }
    return false;
  }

  private static MetricsDigest read(Path log, double until) throws IOException {
    if (!Files.exists(log)) {
      return new MetricsDigest(List.of(), 0);
    }
    SavedDigest saved = SavedDigest.of(log);
    Reading reading = new Reading(until);
    try (BackwardLines lines = new BackwardLines(log)) {
      long size = lines.start();
      long omitted = 0;
      do {
        if (saved != null && saved.standsFor(lines.start(), reading.own.until())) {
          saved.digest().lines().reversed().forEach(reading::add);
          omitted = saved.digest().omittedEvents();
          break;
        }
      } while (reading.addPrevious(lines));
      MetricsDigest digest =
          new MetricsDigest(reading.kept.finish(), omitted + reading.kept.omittedEvents());
      if (size - lines.start() >= WORTH_SAVING) {
        SavedDigest.save(log, size, until, digest);
      }
      return digest;
    }
  }

  private static final class Reading {
    private final OwnLines own;
    private final KeptLines kept = new KeptLines();
    private final PushLine push = new PushLine();

    /** The workers whose earlier pushes need no parser, by the bytes of their names. */
    private final Map<ByteBuffer, String> addedUp = new HashMap<>();

    Reading(double until) {
      this.own = new OwnLines(until);
    }

    boolean addPrevious(BackwardLines lines) throws IOException {
      if (!lines.previous()) {
        return false;
      }
      if (!lines.readInto(push) || !addQuickly()) {
        Metric metric = lines.metric();
        if (metric != null) {
          add(metric);
        }
      }
      return true;
    }

    private boolean addQuickly() {
      if (push.isAfter(own.until())) {
        return true;
      }
      String worker = addedUp.get(push.worker());
      if (worker == null || !push.isBefore(own.until())) {
        return false;
      }
      push.addTo(kept.sums(), worker);
      return true;
    }

    void add(Metric metric) {
      if (!own.counts(metric)) {
        return;
      }
      kept.add(metric);
      if (metric instanceof Metric.PushRecord p && kept.addsUp(p.worker())) {
        addedUp.put(ByteBuffer.wrap(p.worker().getBytes(UTF_8)), p.worker());
      }
    }
  }
}
