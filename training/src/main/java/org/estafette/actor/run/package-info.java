/**
 * Makes a run's parts from its configuration, and keeps its clock and checkpoints: the same for
 * simulated runs and for clusters. {@link org.estafette.actor.run.TrainingParts} puts them
 * together.
 *
 * <p>Allowed here: configuration, models, data, participants, checkpoints, records. Not allowed:
 * Akka.
 */
@NullMarked
package org.estafette.actor.run;

import org.jspecify.annotations.NullMarked;
