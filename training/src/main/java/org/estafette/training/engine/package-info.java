/**
 * Who computes a step. Servers, workers and the cluster know only {@link
 * org.estafette.training.engine.Engine}.
 */
@NullMarked
package org.estafette.training.engine;

import org.jspecify.annotations.NullMarked;
