package org.estafette.training.validation;

import java.util.Objects;
import org.estafette.algorithm.ModelState;
import org.estafette.memory.FlatVector;
import org.jspecify.annotations.Nullable;

/**
 * A run's model at one moment.
 *
 * @param parameters must not change while they are validated; null if the model is composite
 * @param composite takes their place
 * @param version updates that it has had
 * @param tokens that it was trained on
 */
public record ModelAt(
    @Nullable FlatVector parameters, @Nullable ModelState composite, long version, long tokens) {
  public ModelAt(FlatVector parameters, long version, long tokens) {
    this(parameters, null, version, tokens);
  }

  public ModelAt(ModelState composite, long version, long tokens) {
    this(null, composite, version, tokens);
  }

  /** The parameters of a single model. */
  FlatVector dense() {
    return Objects.requireNonNull(parameters, "the model is composite");
  }
}
