/**
 * The commands for runs that have begun: they watch and steer a run, admit machines, and list,
 * chart and check what runs have recorded. Begin with {@code ManagementCommand}.
 *
 * <p>Allowed here: the folders of runs, keys, invitations, and HTTP through {@code client}. Not
 * allowed: starting or joining a run.
 */
@NullMarked
package org.estafette.cli.manage;

import org.jspecify.annotations.NullMarked;
