package org.estafette.format.tokenizer.jinja;

import org.jspecify.annotations.Nullable;

/** Evaluates to a string, number, boolean, list, map or function; null is Python's None. */
@FunctionalInterface
interface Expression {
  @Nullable Object evaluate(VariableScope scope);
}
