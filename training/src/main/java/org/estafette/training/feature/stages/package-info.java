/**
 * Chains of stages: how a model's layers are divided over machines, and what each of them opens.
 * Their actors are in {@code actor.stage}.
 */
@NullMarked
package org.estafette.training.feature.stages;

import org.jspecify.annotations.NullMarked;
