package org.estafette.algorithm.server;

import java.util.Arrays;
import java.util.List;
import java.util.SequencedMap;
import org.apiguardian.api.API;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.guard.GuardState;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * Everything a server needs to continue: exactly where it stopped after a restart of the simulator;
 * after a failover, with a higher epoch and without the rounds in progress.
 *
 * @param schema version of this record's format
 * @param epoch fencing epoch in which it was saved
 * @param version pushes applied, or synchronous rounds closed
 * @param counter the outer optimizer's counter t
 * @param localSteps local steps in the applied pushes
 * @param tokens tokens in the applied pushes
 * @param sent messages sent
 * @param finished whether the budget is used up
 * @param shardProgress local steps assigned on each shard, less those lost
 * @param workers one record per worker
 * @param held answers held until the grace window ends
 * @param windowEnds end of the grace window; NaN if none is open
 * @param vectors {@code parameters}, the outer optimizer's vectors and, with delay compensation,
 *     what each worker pulled. {@link Server#state} does not copy them; the caller does
 * @param guard the guard's statistics
 * @param open if all workers share one shard: its steps that were handed out and are not in the
 *     model
 * @param model null unless the shared model keeps its state in another form than {@code vectors}.
 *     That of {@link Server#state} changes with the server, unless the caller {@linkplain
 *     ModelState#hold holds} it
 * @param samples the samples in the applied pushes, if partial batches keep that number from
 *     following from {@code localSteps} and {@code tokens}; otherwise 0
 */
@API(status = API.Status.STABLE)
public record ServerState(
    int schema,
    long epoch,
    long version,
    long counter,
    long localSteps,
    long tokens,
    long sent,
    boolean finished,
    long[] shardProgress,
    List<WorkerRecord> workers,
    List<HeldAnswer> held,
    double windowEnds,
    SequencedMap<String, FlatVector> vectors,
    GuardState guard,
    List<OpenSteps> open,
    @Nullable ModelState model,
    long samples) {
  public ServerState {
    open = List.copyOf(open);
  }

  public static final int SCHEMA = 1;

  /** Name of the parameters among the vectors. */
  public static final String PARAMETERS = "parameters";

  /** The answer to push number {@code answers} of a worker, held until the grace window ends. */
  public record HeldAnswer(int slot, long answers, Outcome outcome) {}

  /** This state with copied vectors, which stay valid while the server continues. */
  public ServerState with(SequencedMap<String, FlatVector> copies) {
    return copy(finished, shardProgress.clone(), workers, copies, open, model, samples);
  }

  /** This state with a snapshot of its {@link #model}, if any, which the caller must close. */
  public ServerState holdingModel() {
    return model == null ? this : withModel(model.hold(true));
  }

  /** This state with another {@link #model}. */
  public ServerState withModel(@Nullable ModelState other) {
    return copy(finished, shardProgress, workers, vectors, open, other, samples);
  }

  public ServerState finished(boolean ended) {
    return copy(ended, shardProgress.clone(), workers, vectors, open, model, samples);
  }

  /**
   * This state for data that is split into another number of shards, as when a run is resumed with
   * more workers. The steps done count for all shards equally; rounds in progress are dropped.
   */
  public ServerState withShards(int shards) {
    if (shards == shardProgress.length) {
      return this;
    }
    long[] progress = new long[shards];
    Arrays.fill(progress, localSteps / shards);
    return copy(finished, progress, gone(), vectors, open, model, samples);
  }

  /**
   * This state for data whose samples were renumbered so that the first {@code done} are the
   * trained ones. Rounds in progress are dropped.
   */
  public ServerState renumbered(long done) {
    return copy(finished, shardProgress, gone(), vectors, List.of(), model, done);
  }

  private List<WorkerRecord> gone() {
    return workers.stream().map(WorkerRecord::gone).toList();
  }

  private ServerState copy(
      boolean ended,
      long[] progress,
      List<WorkerRecord> known,
      SequencedMap<String, FlatVector> other,
      List<OpenSteps> handedOut,
      @Nullable ModelState otherModel,
      long done) {
    return new ServerState(
        schema,
        epoch,
        version,
        counter,
        localSteps,
        tokens,
        sent,
        ended,
        progress,
        known,
        held,
        windowEnds,
        other,
        guard,
        handedOut,
        otherModel,
        done);
  }

  /** The generation of the server or graph, which is stored as {@link #epoch}. */
  public long generation() {
    return epoch;
  }
}
