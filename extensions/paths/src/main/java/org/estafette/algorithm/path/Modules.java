package org.estafette.algorithm.path;

import java.util.List;
import org.estafette.algorithm.ModelState;
import org.estafette.algorithm.server.ServerState;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.jspecify.annotations.Nullable;

/**
 * All modules of a model at one moment, to be read one by one: those of a running server, of a
 * snapshot or of a checkpoint.
 */
public interface Modules extends ModelState {

  PathPlan plan();

  /** The outer steps that a module has taken. */
  long version(int module);

  /** The vectors that each module has, beginning with {@link ModuleStore#PARAMETERS}. */
  List<String> vectors();

  /** Copies one vector of a module. */
  void read(int module, String vector, FlatVector into);

  /**
   * The modules as they are now, for reading later or on another thread; the caller closes them.
   * Those that never change return themselves.
   *
   * @param withOptimizers whether more than the parameters will be read
   */
  @Override
  default Modules hold(boolean withOptimizers) {
    return this;
  }

  /** Assembles the parameters of a path. */
  default void readPath(int path, FlatVector into) {
    for (int level = 0; level < plan().shape().levels(); level++) {
      try (Lease module = plan().lease(level, into.precision())) {
        read(plan().shape().module(path, level), ModuleStore.PARAMETERS, module.vector());
        plan().insert(level, module.vector(), into);
      }
    }
  }

  @Override
  default String describe() {
    return plan().shape().modules() + " modules";
  }

  @Override
  default void close() {}

  /** The modules of a server's state; null if its model has no paths. */
  static @Nullable Modules of(ServerState state) {
    return state.model() instanceof Modules modules ? modules : null;
  }
}
