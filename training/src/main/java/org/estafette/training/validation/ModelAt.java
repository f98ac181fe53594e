package org.estafette.training.validation;

import java.util.Objects;
import org.estafette.algorithm.path.Modules;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * A run's model at one moment.
 *
 * @param parameters must not change while they are validated; null if the model has paths
 * @param modules in their place
 * @param version updates that it has had
 * @param tokens that it was trained on
 */
public record ModelAt(
    @Nullable FlatVector parameters, @Nullable Modules modules, long version, long tokens) {
  /** A model without paths. */
  public ModelAt(FlatVector parameters, long version, long tokens) {
    this(parameters, null, version, tokens);
  }

  /** A model with paths. */
  public ModelAt(Modules modules, long version, long tokens) {
    this(null, modules, version, tokens);
  }

  /** The parameters of a model without paths. */
  FlatVector dense() {
    return Objects.requireNonNull(parameters, "the model has paths");
  }
}
