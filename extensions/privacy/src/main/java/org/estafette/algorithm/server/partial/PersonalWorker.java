package org.estafette.algorithm.server.partial;

import java.util.List;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.server.ForwardingWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.WorkerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.memory.TensorSpec;
import org.jspecify.annotations.Nullable;

/**
 * A worker that shares a model's body and keeps some tensors, such as the last layer, to itself
 * (FedPer, arXiv 1912.00818). They begin with the server's values, are never pushed, and last as
 * long as the worker.
 */
public final class PersonalWorker extends ForwardingWorker {
  private final List<TensorSpec> personal;
  private @Nullable FlatVector kept;

  /**
   * Wraps a worker.
   *
   * @param personal tensors that are not shared
   */
  public PersonalWorker(ServerWorker worker, List<TensorSpec> personal) {
    super(worker);
    this.personal = List.copyOf(personal);
  }

  @Override
  public void on(Event event, Effects effects) {
    if (event instanceof Event.RoundTrained e && !e.diverged()) {
      keep(e.delta().vector());
    }
    super.on(event, new Loading(effects));
  }

  /** Applies Δ to the personal tensors and zeroes them in the push. */
  private void keep(FlatVector delta) {
    FlatVector local = kept;
    if (local == null) {
      return;
    }
    long at = 0;
    for (TensorSpec t : personal) {
      for (long i = 0; i < t.size(); i++) {
        local.set(at, local.get(at) - delta.get(t.offset() + i));
        delta.set(t.offset() + i, 0);
        at++;
      }
    }
  }

  private final class Loading extends ForwardingEffects {
    private final Effects driver;

    Loading(Effects driver) {
      super(driver);
      this.driver = driver;
    }

    @Override
    public void load(FlatVector parameters) {
      try (Lease combined = lease()) {
        combined.vector().copyFrom(parameters);
        copy(combined.vector(), kept(parameters), false);
        driver.loadShared(combined);
      }
    }
  }

  /** The personal tensors; at first those of the given parameters. */
  private FlatVector kept(FlatVector parameters) {
    FlatVector local = kept;
    if (local == null) {
      local = parameters.precision().zeros(personal.stream().mapToLong(TensorSpec::size).sum());
      copy(parameters, local, true);
      kept = local;
    }
    return local;
  }

  /** Copies the personal tensors out of a model, or back into it. */
  private void copy(FlatVector model, FlatVector local, boolean out) {
    long at = 0;
    for (TensorSpec t : personal) {
      for (long i = t.offset(); i < t.offset() + t.size(); i++) {
        if (out) {
          local.set(at++, model.get(i));
        } else {
          model.set(i, local.get(at++));
        }
      }
    }
  }

  @Override
  public WorkerState state() {
    return kept == null ? super.state() : super.state().with(kept);
  }

  @Override
  public void restore(WorkerState state) {
    super.restore(state);
    if (!state.vectors().isEmpty()) {
      FlatVector saved = state.vectors().getFirst();
      FlatVector local = saved.precision().zeros(saved.length());
      local.copyFrom(saved);
      kept = local;
    }
  }
}
