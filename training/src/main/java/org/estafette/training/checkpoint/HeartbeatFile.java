package org.estafette.training.checkpoint;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * A file in the run's folder that the server and the launcher update about once a second. A standby
 * node on another machine, once it has lost the cluster, learns from it whether the server's
 * machine has died or only the network between them is cut.
 *
 * <p>Only changes matter, and they are timed with the reader's clock, so clock skew is harmless.
 */
public final class HeartbeatFile {

  /** A shorter silence shows that the server is alive. */
  public static final Duration FRESH = Duration.ofSeconds(2);

  private static final Duration POLL = Duration.ofMillis(50);

  private final Path file;
  private final LongSupplier nanoTime;
  private long last;
  private long changed;

  /** Starts watching the file in a run's folder of checkpoints. */
  public HeartbeatFile(Path checkpoints, LongSupplier nanoTime) {
    this.file = file(checkpoints);
    this.nanoTime = nanoTime;
    this.changed = nanoTime.getAsLong();
  }

  private static Path file(Path checkpoints) {
    return checkpoints.resolve(ServerGenerations.FOLDER).resolve("alive");
  }

  /** Writes a heartbeat. It is written in place, which works on a full disk, too. */
  public static void beat(Path checkpoints) throws IOException {
    ByteBuffer beat = ByteBuffer.allocate(Long.BYTES).putLong(0, System.nanoTime());
    try (FileChannel channel =
        FileChannel.open(file(checkpoints), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(beat, 0);
    }
  }

  /**
   * Time since the last heartbeat that this object has seen; empty if none has been written yet. A
   * failed read proves nothing about the server, so it resets the timer.
   */
  public synchronized Optional<Duration> silence() {
    long now = nanoTime.getAsLong();
    try {
      byte[] beat = Files.readAllBytes(file);
      long read = beat.length < Long.BYTES ? 0 : ByteBuffer.wrap(beat).getLong();
      if (read != last) {
        last = read;
        changed = now;
      }
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      changed = now;
    }
    return Optional.of(Duration.ofNanos(now - changed));
  }

  /** Whether a heartbeat comes within {@link #FRESH}. Blocks until then. */
  public boolean awaitBeat() throws InterruptedException {
    long began = nanoTime.getAsLong();
    long first = newest();
    while (first != 0 && nanoTime.getAsLong() - began < FRESH.toNanos()) {
      Thread.sleep(POLL);
      if (newest() != first) {
        return true;
      }
    }
    return false;
  }

  /** The newest heartbeat; 0 if there is none. */
  private synchronized long newest() {
    return silence().isPresent() ? last : 0;
  }
}
