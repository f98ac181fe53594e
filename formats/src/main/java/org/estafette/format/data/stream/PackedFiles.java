package org.estafette.format.data.stream;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.estafette.cache.Sizes;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.download.Retries;
import org.estafette.notice.Label;
import org.estafette.notice.Notice;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Reads pieces of the files that an {@link Unpacker} reads. It keeps each one where it has stopped,
 * so that a file whose pieces are read in their order is fetched and unpacked once. Thread-safe.
 */
final class PackedFiles {
  /** Enough for the lanes of 64 workers, whose blocks a coordinator may have to make. */
  private static final int MOST_OPEN = 256;

  /** Enough for the blocks that are made at one time, and for some that wait out an outage. */
  private static final int MOST_KEPT = 160;

  /** Passing over a file is reported each time that so many more bytes are done. */
  private static final long REPORTED = 1 << 26;

  private record Paused(int file, Unpacker unpacker) {}

  private final List<RangeFile> files;
  private final Consumer<Notice> notices;
  private final Map<Integer, Lock> locks = new ConcurrentHashMap<>();

  /** The unpacker that has been unused for longest comes first. */
  private final List<Paused> paused = new ArrayList<>();

  /** A block that an outage has interrupted needs these again, and no unpacker can go back. */
  private final SequencedMap<BlockPlan.Piece, Lines> kept = new LinkedHashMap<>();

  PackedFiles(List<RangeFile> files, Consumer<Notice> notices) {
    this.files = files;
    this.notices = notices;
  }

  /** One of so many pieces of a file. It is kept until {@link #release}, unless it is the only. */
  Lines read(BlockPlan.Piece piece, int pieces) throws IOException {
    RangeFile file = files.get(piece.file());
    if (pieces == 1) {
      try (Unpacker whole = new Unpacker(file, 1)) {
        return whole.read(0);
      }
    }
    // A reader that waits here can go on where the one before it stops.
    Lock lock = locks.computeIfAbsent(piece.file(), _ -> new ReentrantLock());
    try {
      lock.lockInterruptibly();
    } catch (InterruptedException e) {
      throw Retries.interrupted();
    }
    try {
      Lines known = recall(piece);
      return known != null ? known : unpack(piece, take(piece, pieces));
    } finally {
      lock.unlock();
    }
  }

  private Lines unpack(BlockPlan.Piece piece, Unpacker unpacker) throws IOException {
    try {
      long goal = unpacker.start(piece.number());
      long due = unpacker.start(unpacker.next());
      boolean far = goal - due > REPORTED / 4;
      while (unpacker.next() < piece.number()) {
        Retries.checkInterrupt();
        long done = unpacker.start(unpacker.next());
        if (far && done >= due) {
          report(files.get(piece.file()), done, goal);
          due = done + REPORTED;
        }
        var _ = unpacker.read(piece.number());
      }
      Lines lines = unpacker.read(piece.number());
      keep(piece, lines);
      return lines;
    } finally {
      pause(piece.file(), unpacker);
    }
  }

  private void report(RangeFile file, long done, long goal) {
    notices.accept(
        Notice.of(
            Label.FILES,
            Texts.format(
                "passing over the beginning of %s, which can only be read in order: %s of %s",
                VisibleText.of(file.name()), Sizes.bytes(done), Sizes.bytes(goal))));
  }

  /** The unpacker that is nearest before a piece, or a new one. */
  private synchronized Unpacker take(BlockPlan.Piece piece, int pieces) {
    Paused nearest =
        paused.stream()
            .filter(one -> one.file() == piece.file() && one.unpacker().next() <= piece.number())
            .max(Comparator.comparingInt(one -> one.unpacker().next()))
            .orElse(null);
    paused.remove(nearest);
    return nearest == null ? new Unpacker(files.get(piece.file()), pieces) : nearest.unpacker();
  }

  private synchronized void pause(int file, Unpacker unpacker) {
    if (!unpacker.isUsable() || unpacker.start(unpacker.next()) == files.get(file).size()) {
      unpacker.close();
      return;
    }
    paused.add(new Paused(file, unpacker));
    if (paused.size() > MOST_OPEN) {
      paused.removeFirst().unpacker().close();
    }
  }

  private synchronized @Nullable Lines recall(BlockPlan.Piece piece) {
    return kept.get(piece);
  }

  private synchronized void keep(BlockPlan.Piece piece, Lines lines) {
    kept.put(piece, lines);
    if (kept.size() > MOST_KEPT) {
      kept.pollFirstEntry();
    }
  }

  /** Forgets the text of a piece whose block is complete. */
  synchronized void release(BlockPlan.Piece piece) {
    kept.remove(piece);
  }
}
