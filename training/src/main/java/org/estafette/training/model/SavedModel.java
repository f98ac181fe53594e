package org.estafette.training.model;

import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * How a run's model is written to a checkpoint.
 *
 * @param names maps the names of its tensors to those in the file
 * @param config contents of config.json for Python's transformers; empty if it does not know the
 *     model
 * @param files further files by name, such as the tokenizer's
 * @param adapters whether the parameters are adapters of another model
 */
public record SavedModel(
    UnaryOperator<String> names,
    Map<String, Object> config,
    Map<String, byte[]> files,
    boolean adapters) {}
