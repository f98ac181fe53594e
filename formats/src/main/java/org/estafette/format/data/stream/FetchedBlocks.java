package org.estafette.format.data.stream;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.estafette.cache.Sizes;
import org.estafette.format.chat.VisibleText;
import org.estafette.format.data.file.RangeFile;
import org.estafette.format.download.Retries;

/** Fetches blocks as tokens from a coordinator, in parts unless somebody waits. Thread-safe. */
final class FetchedBlocks {
  static final int CHUNK = 1 << 16;

  private static final Duration ASK_AGAIN = Duration.ofMillis(200);

  /** Attempts in a row that bring nothing, after which the user is told why. */
  private static final int ATTEMPTS = 10;

  /**
   * After the coordinator has answered this often that it has no such block, the node believes it.
   */
  private static final int REFUSALS = 3;

  private final StreamedCorpus.Coordinator coordinator;
  private final int width;
  private final LineShare line = new LineShare(System::nanoTime);

  /**
   * @param width the bytes of a token
   */
  FetchedBlocks(StreamedCorpus.Coordinator coordinator, int width) {
    this.coordinator = coordinator;
    this.width = width;
  }

  /**
   * Writes a {@link BlockFile}.
   *
   * @param most the bytes that it may have
   */
  void fetch(BlockCache.Id id, Path file, long most, BooleanSupplier urgent) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      Arrival arrival = new Arrival(CorpusIndex.nameOf(id), out, most);
      for (int failures = 0; ; ) {
        long before = arrival.length;
        try {
          boolean partIsFull = arrival.request(urgent);
          if (BlockFile.isComplete(file, width)) {
            return;
          }
          if (!partIsFull) {
            throw new RangeFile.Outage("the coordinator's answer has ended early", null);
          }
          failures = 0;
        } catch (RangeFile.Outage e) {
          failures = arrival.length > before ? 0 : failures + 1;
          if (failures > ATTEMPTS || e.isLasting()) {
            throw e;
          }
          Retries.sleep(ASK_AGAIN);
        }
      }
    }
  }

  private final class Arrival {
    private final String name;
    private final OutputStream out;
    private final long most;
    private long length;
    private int refusals;

    Arrival(String name, OutputStream out, long most) {
      this.name = name;
      this.out = out;
      this.most = most;
    }

    /** Asks for the next part, or for all the rest. True if it has got to the end of that part. */
    boolean request(BooleanSupplier urgent) throws IOException {
      long before = length;
      BlockPart part = BlockPart.at(name, length);
      boolean turn = line.await(urgent);
      try (InputStream in = open(turn ? part.name() : name)) {
        for (byte[] chunk = next(in); chunk.length > 0; chunk = next(in)) {
          length += chunk.length;
          if (length > most) {
            throw new IOException(
                "a block of the corpus has more than "
                    + Sizes.bytes(most)
                    + " (expected no more than its index says, and than files.cache-size)");
          }
          out.write(chunk);
        }
        return length == part.end();
      } finally {
        if (turn) {
          line.end(length > before);
        }
      }
    }

    private InputStream open(String asked) throws IOException {
      try {
        return coordinator.open(asked, length);
      } catch (IOException e) {
        throw unavailable(e);
      }
    }

    private byte[] next(InputStream in) throws RangeFile.Outage {
      try {
        return in.readNBytes(CHUNK);
      } catch (IOException e) {
        throw unavailable(e);
      }
    }

    private RangeFile.Outage unavailable(IOException cause) {
      if (cause instanceof FileNotFoundException && ++refusals == REFUSALS) {
        return new RangeFile.Outage(
            "from the coordinator", VisibleText.messageOf(cause), true, cause);
      }
      return new RangeFile.Outage("the coordinator does not send it: " + cause.getMessage(), cause);
    }
  }
}
