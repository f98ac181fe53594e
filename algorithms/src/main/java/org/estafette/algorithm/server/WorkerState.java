package org.estafette.algorithm.server;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.apiguardian.api.API;
import org.estafette.algorithm.Assignment;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * State of a {@link ServerWorker}.
 *
 * @param epoch the server's epoch as it knows it
 * @param version version of its parameters
 * @param sequence messages sent
 * @param waiting whether it waits for an answer
 * @param current its current round
 * @param vectors further state, in the worker's own order; none for a {@link LocalSgdWorker}
 * @param codec state of its push codec, by name; see {@code EncodingWorker}
 */
@API(status = API.Status.STABLE)
public record WorkerState(
    int slot,
    int incarnation,
    long epoch,
    long version,
    long sequence,
    boolean waiting,
    @Nullable Assignment current,
    List<FlatVector> vectors,
    SequencedMap<String, FlatVector> codec) {
  public WorkerState {
    vectors = List.copyOf(vectors);
    codec = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(codec));
  }

  /** This state with other {@link #vectors}. */
  public WorkerState with(FlatVector... own) {
    return new WorkerState(
        slot, incarnation, epoch, version, sequence, waiting, current, List.of(own), codec);
  }

  /** This state with the state of a push codec. */
  public WorkerState with(SequencedMap<String, FlatVector> ofCodec) {
    return new WorkerState(
        slot, incarnation, epoch, version, sequence, waiting, current, vectors, ofCodec);
  }

  /** The generation of the server or graph, which is stored as {@link #epoch}. */
  public long generation() {
    return epoch;
  }
}
