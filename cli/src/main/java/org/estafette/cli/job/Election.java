package org.estafette.cli.job;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.estafette.actor.protocol.RunEnd;
import org.estafette.training.checkpoint.HeartbeatFile;
import org.estafette.training.checkpoint.ServerGenerations;

/**
 * One task's view of who coordinates its run. The holder of the newest of the {@link
 * ServerGenerations} does, until it releases that or its heartbeats stop. Thread-safe.
 */
public final class Election {
  /** Begins the reason of a run that no task can continue. */
  public static final String FAILED = "failed: ";

  /** A longer gap means that this task or the file system stood still, and not the coordinator. */
  private static final long LONGEST_GAP_NANOS = 2_000_000_000L;

  /** A coordinator whose port has closed gets this share of the usual silence, in per cent. */
  private static final int PATIENCE_IF_CLOSED = 30;

  /** What a task finds. */
  public enum State {
    /** Any task may {@link #stand}. */
    VACANT,
    STARTING,
    SERVING,
    FINISHED,
    STOPPED,
    FAILED
  }

  /** {@code reason} is why the holder of that generation has ended; empty if it has not said so. */
  public record Sight(State state, long generation, String reason) {}

  private final Path checkpoints;
  private final Duration dead;
  private final LongSupplier nanoTime;
  private final HeartbeatFile heartbeat;
  private long lookedAt;
  private long watched;
  private boolean heard;
  private boolean looked;
  private long reached = -1;
  private BooleanSupplier portClosed = () -> false;

  /** Watches a folder of checkpoints. A coordinator that is silent for {@code dead} has died. */
  public Election(Path checkpoints, Duration dead, LongSupplier nanoTime) {
    this.dead = dead;
    this.checkpoints = checkpoints;
    this.nanoTime = nanoTime;
    this.lookedAt = nanoTime.getAsLong();
    this.heartbeat = new HeartbeatFile(checkpoints, () -> watched);
  }

  /** Reads the folder. Call this at least once a second. */
  public synchronized Sight look() throws IOException {
    long now = nanoTime.getAsLong();
    watched += Math.min(now - lookedAt, LONGEST_GAP_NANOS);
    lookedAt = now;
    long generation = ServerGenerations.newestIn(checkpoints);
    Duration silence = heartbeat.silence().orElse(dead);
    heard = looked && (silence.isZero() || (heard && silence.compareTo(HeartbeatFile.FRESH) < 0));
    looked = true;
    Optional<String> released = ServerGenerations.released(checkpoints, generation);
    if (released.isPresent()) {
      return new Sight(after(released.get()), generation, released.get());
    }
    if (generation == 0 || isDead(generation, silence)) {
      return new Sight(State.VACANT, generation, "");
    }
    return new Sight(
        ServerGenerations.run(checkpoints).isPresent() ? State.SERVING : State.STARTING,
        generation,
        "");
  }

  private boolean isDead(long generation, Duration silence) {
    return silence.compareTo(dead) >= 0
        || (generation == reached
            && silence.compareTo(HeartbeatFile.FRESH) >= 0
            && silence.compareTo(dead.multipliedBy(PATIENCE_IF_CLOSED).dividedBy(100)) >= 0
            && portClosed.getAsBoolean());
  }

  /**
   * Notes that this task has reached the port of that generation's coordinator. If its host later
   * refuses connections there, the process has died, and is not just slow.
   */
  public synchronized void reached(long generation, BooleanSupplier portClosed) {
    this.reached = generation;
    this.portClosed = portClosed;
  }

  /**
   * Whether a heartbeat has just come. A killed coordinator seems to serve for some seconds more.
   */
  public synchronized boolean hasHeardBeat() {
    return heard;
  }

  private static State after(String reason) {
    return switch (RunEnd.parse(reason)) {
      case RunEnd.Finished _ -> State.FINISHED;
      case RunEnd.Stopped _ -> State.STOPPED;
      default -> reason.startsWith(FAILED) ? State.FAILED : State.VACANT;
    };
  }

  /** Claims the generation after the one that was seen; empty if another task was faster. */
  public Optional<ServerGenerations.Claim> stand(Sight seen, String task) throws IOException {
    return ServerGenerations.tryClaim(checkpoints, seen.generation() + 1, task);
  }
}
