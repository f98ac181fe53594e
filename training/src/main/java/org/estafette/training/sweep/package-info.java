/**
 * A random search or an experiment over runs: what its trials try, their record in a folder, and
 * the tables and charts that are made from it.
 *
 * <p>Allowed here: configurations and files. Not allowed: starting runs, which is the command's
 * job.
 */
@NullMarked
package org.estafette.training.sweep;

import org.jspecify.annotations.NullMarked;
