package org.estafette.algorithm.model;

/** A model of a user that contains smaller ones of its family (Mohtashami et al., 2106.08895). */
public interface HasCore extends Model {
  /**
   * A new model whose tensors are the first rows and columns of this one's that have the same
   * names. It allocates nothing on the device yet, and outlives this model.
   *
   * @throws IllegalArgumentException if there is no core of that size
   */
  Model core(CoreSize size);

  /** Where that model's parameters lie among this one's. */
  default Core slices(CoreSize size) {
    try (Model core = core(size)) {
      return Core.of(layout(), core.layout());
    }
  }
}
