/**
 * The command line. Begin with {@link org.estafette.cli.Main}. This package is the top: it has the
 * main classes of all processes, the help, the handling of failures, and {@code doctor}, whose
 * self-test starts those processes.
 *
 * <p>Each part may use only those before it:
 *
 * <ol>
 *   <li>{@code progress}: the progress line
 *   <li>{@code client}: requests to a running cluster
 *   <li>{@code job}: what a job's tasks learn from their scheduler
 *   <li>{@code process}: exit statuses, signals and child processes
 *   <li>{@code topology}: the analysis of a graph
 *   <li>{@code print}: a run's header, events and summary
 *   <li>{@code options}: options that several parts share
 *   <li>{@code setup}: preparing this machine
 *   <li>{@code node}: joining a run
 *   <li>{@code train}: beginning or resuming a run
 *   <li>{@code data}: looking at data
 *   <li>{@code manage}: watching, steering and comparing runs
 *   <li>{@code model}: using a stored model
 * </ol>
 *
 * <p>Allowed here: everything of the modules below, except Akka. Only the commands of other modules
 * ({@link org.estafette.actor.cli.CommandProvider}) depend on these packages.
 */
@NullMarked
package org.estafette.cli;

import org.jspecify.annotations.NullMarked;
