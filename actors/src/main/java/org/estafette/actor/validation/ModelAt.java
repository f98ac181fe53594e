package org.estafette.actor.validation;

import org.estafette.memory.FlatVector;

/**
 * A run's model at one moment.
 *
 * @param parameters must not change while they are validated
 * @param version updates that it has had
 * @param tokens that it was trained on
 */
public record ModelAt(FlatVector parameters, long version, long tokens) {}
