/**
 * Who computes a step. Servers, workers and the cluster know only {@link
 * org.estafette.actor.engine.Engine}.
 */
@NullMarked
package org.estafette.actor.engine;

import org.jspecify.annotations.NullMarked;
