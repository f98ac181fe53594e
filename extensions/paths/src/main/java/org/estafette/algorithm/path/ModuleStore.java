package org.estafette.algorithm.path;

import java.util.List;
import org.estafette.memory.FlatVector;

/**
 * Holds modules, each with its outer optimizer, in this process or elsewhere. A module has the
 * vector {@link #PARAMETERS} and those of its optimizer, all with the layout that the {@link
 * PathPlan} gives it.
 *
 * <p>One thread calls these methods, and they take effect in the order of the calls. Each may
 * block, and may throw {@link ModulesLostException}. None keeps the vectors that it is given.
 */
public interface ModuleStore extends AutoCloseable {
  /** The name of a module's parameters among its vectors. */
  String PARAMETERS = "parameters";

  /**
   * Sets one vector of a module. Those that were never set are zero.
   *
   * @param version the outer steps that the module has taken, which its optimizer counts on from
   */
  void write(int module, long version, String vector, FlatVector values);

  /** Takes one outer step. It may return before the step is done. */
  void apply(int module, FlatVector delta, double weight);

  /** Copies one vector of a module. */
  void read(int module, String vector, FlatVector into);

  /** Copies the parameters of several modules, which may come from several places at once. */
  default void readParameters(int[] modules, List<FlatVector> into) {
    for (int i = 0; i < modules.length; i++) {
      read(modules[i], PARAMETERS, into.get(i));
    }
  }

  /** Keeps these vectors of all modules as they are now, whatever is applied later. */
  Snapshot snapshot(List<String> vectors);

  @Override
  void close();

  /** Vectors of one moment. Another thread may read and close it while the store is in use. */
  interface Snapshot extends AutoCloseable {
    /** Copies one vector of a module; may throw {@link ModulesLostException}. */
    void read(int module, String vector, FlatVector into);

    @Override
    void close();
  }
}
