/**
 * The commands that begin or resume a run: {@code train}, {@code simulate} and {@code sweep}. Begin
 * with {@code TrainingOptions}, which they share, and {@code TrainCommand}.
 *
 * <p>Allowed here: the run's folder, its child processes, and {@code node}, since a job's task is a
 * node while another coordinates. Not allowed: other commands.
 */
@NullMarked
package org.estafette.cli.train;

import org.jspecify.annotations.NullMarked;
