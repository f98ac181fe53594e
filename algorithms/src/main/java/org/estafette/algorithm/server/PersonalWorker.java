package org.estafette.algorithm.server;

import java.util.List;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.memory.FlatVector;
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
  private @Nullable FlatVector mixed;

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
    Loading(Effects to) {
      super(to);
    }

    @Override
    public void load(FlatVector parameters) {
      super.load(withPersonal(parameters));
    }
  }

  private FlatVector withPersonal(FlatVector parameters) {
    FlatVector local = kept;
    FlatVector combined = mixed;
    if (local == null) {
      local = parameters.precision().zeros(personal.stream().mapToLong(TensorSpec::size).sum());
      copy(parameters, local, true);
      kept = local;
    }
    if (combined == null) {
      combined = parameters.precision().zeros(parameters.length());
      mixed = combined;
    }
    combined.copyFrom(parameters);
    copy(combined, local, false);
    return combined;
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
