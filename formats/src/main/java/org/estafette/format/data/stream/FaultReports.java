package org.estafette.format.data.stream;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.estafette.format.model.KnownDigests;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Tells a coordinator of the {@link CorpusFaults} that a node meets. A report is the name of a file
 * that the node asks for, which reaches the coordinator in every kind of run and holds only
 * numbers. Thread-safe.
 */
final class FaultReports {
  private static final String PREFIX =
      KnownDigests.ofLines(List.of("a fault of a corpus")).substring(0, 16);

  /** Stands in place of a {@link Damage.Kind}. */
  private static final int REPEATS = 15;

  private static final Duration BETWEEN = Duration.ofMillis(100);
  private static final Duration AFTER_FAILURE = Duration.ofSeconds(2);

  private final StreamedCorpus.Coordinator coordinator;
  private final Deque<String> waiting = new ArrayDeque<>();
  private final Map<Integer, Long> repeated = new TreeMap<>();
  private @Nullable Thread sender;

  FaultReports(StreamedCorpus.Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /** Counts a report; false if the name is none that fits this corpus. */
  static boolean receive(String name, OwnCorpus corpus, CorpusFaults into) {
    if (!name.startsWith(PREFIX) || !name.matches("[0-9a-f]{64}")) {
      return false;
    }
    int kind = HexFormat.fromHexDigits(name, 16, 17);
    int unit = HexFormat.fromHexDigits(name, 17, 18);
    int source = HexFormat.fromHexDigits(name, 18, 22);
    int piece = HexFormat.fromHexDigits(name, 22, 30);
    long count = HexFormat.fromHexDigitsToLong(name, 42, 52);
    if (source >= corpus.listings().size()) {
      return false;
    }
    if (kind == REPEATS) {
      into.repeat(source, count);
      return true;
    }
    BlockPlan plan = corpus.plan(source);
    if (kind >= Damage.Kind.values().length
        || unit >= Damage.Unit.values().length
        || piece < 0
        || piece >= plan.pieces()) {
      return false;
    }
    int file = plan.fileOf(piece);
    Damage damage =
        new Damage(
            piece,
            file,
            corpus.listings().get(source).training().files().get(file).name(),
            Damage.Kind.values()[kind],
            Damage.Unit.values()[unit],
            HexFormat.fromHexDigitsToLong(name, 30, 42),
            count,
            HexFormat.fromHexDigitsToLong(name, 52, 64),
            "found by a node");
    into.add(List.of(new CorpusFaults.Found(source, damage)));
    return true;
  }

  private static String name(
      int kind, int unit, int source, int piece, long at, long count, long bytes) {
    return Texts.format(
        "%s%x%x%04x%08x%012x%010x%012x", PREFIX, kind, unit, source, piece, at, count, bytes);
  }

  synchronized void damage(int source, Damage damage) {
    int kind = damage.kind().ordinal();
    int unit = damage.unit().ordinal();
    waiting.add(
        name(kind, unit, source, damage.piece(), damage.at(), damage.count(), damage.bytes()));
    wake();
  }

  synchronized void repeat(int source, long tokens) {
    repeated.merge(source, tokens, Long::sum);
    wake();
  }

  /** No worker waits for the coordinator on account of a report. */
  private void wake() {
    if (sender == null) {
      sender = Thread.ofPlatform().name("estafette-corpus-faults").daemon().start(this::send);
    }
  }

  private void send() {
    try {
      for (String name = next(); name != null; name = next()) {
        while (!delivers(name)) {
          Thread.sleep(AFTER_FAILURE);
        }
        if (isIdle()) {
          Thread.sleep(BETWEEN); // The repeats of the next windows go in one report.
        }
      }
    } catch (InterruptedException e) {
      // The node has left the run.
    }
  }

  private boolean delivers(String name) {
    try (InputStream answer = coordinator.open(name, 0)) {
      var _ = answer.read();
      return true;
    } catch (FileNotFoundException e) {
      return true; // The coordinator has refused it, and would do so again.
    } catch (IOException e) {
      return false;
    }
  }

  private synchronized boolean isIdle() {
    return waiting.isEmpty();
  }

  /** The next report to send; null if there is none, which ends the sending thread. */
  private synchronized @Nullable String next() {
    if (waiting.isEmpty()) {
      repeated.forEach((source, tokens) -> waiting.add(name(REPEATS, 0, source, 0, 0, tokens, 0)));
      repeated.clear();
    }
    if (waiting.isEmpty()) {
      sender = null;
    }
    return waiting.poll();
  }

  /** Gives the last reports a moment to get through. */
  void close() {
    Thread last;
    synchronized (this) {
      last = sender;
    }
    if (last != null) {
      try {
        var _ = last.join(Duration.ofSeconds(1));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      last.interrupt();
    }
  }
}
