package org.estafette.training.run;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.train.TrainerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Layout;
import org.estafette.training.checkpoint.Checkpoint;
import org.estafette.training.checkpoint.StoredCheckpoint;
import org.estafette.training.exchange.OptimizerSnapshot;

/** Writes the named inner optimizer's {@link OptimizerSnapshot} to checkpoints, and reads it. */
record SavedOptimizer(OptimizerSnapshot snapshot, String optimizer, Layout layout) {
  private static final String FILE = "inner.json";
  private static final String MOMENT = "inner-";
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The part of a {@link TrainerState} that is not a vector. */
  private record Scalars(String optimizer, long step, int moments, List<Double> numbers) {}

  /** Adds the state after that many local steps, if the snapshot has it. */
  void addTo(Checkpoint.Builder checkpoint, long steps) throws IOException {
    TrainerState state;
    try {
      state = snapshot.await(steps);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the worker's optimizer");
    }
    if (state == null) {
      return;
    }
    List<FlatVector> moments = state.moments();
    for (int i = 0; i < moments.size(); i++) {
      checkpoint.vector(MOMENT + i, layout, moments.get(i));
    }
    Scalars scalars =
        new Scalars(optimizer, state.optimizerStep(), moments.size(), state.numbers());
    checkpoint.file(FILE, JSON.writeValueAsBytes(scalars));
  }

  /** Fills the snapshot, if the checkpoint has the state of this optimizer. */
  void read(StoredCheckpoint checkpoint, long steps) throws IOException {
    if (!checkpoint.files().contains(FILE)) {
      return;
    }
    Scalars saved = JSON.readValue(checkpoint.file(FILE), Scalars.class);
    if (!saved.optimizer().equals(optimizer)) {
      return;
    }
    List<FlatVector> moments = new ArrayList<>();
    for (int i = 0; i < saved.moments(); i++) {
      moments.add(Float32Vector.allocate(layout.length()));
      checkpoint.readVector(MOMENT + i, layout, moments.getLast());
    }
    snapshot.set(steps, new TrainerState(saved.step(), moments, saved.numbers()));
  }
}
