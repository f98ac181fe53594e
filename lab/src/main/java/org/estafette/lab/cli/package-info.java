/**
 * The commands {@code reproduce} and {@code soak}, which the command line finds as services.
 *
 * <p>Allowed here: everything else of the lab, and what the command line offers to commands.
 * Nothing depends on this package.
 */
@NullMarked
package org.estafette.lab.cli;

import org.jspecify.annotations.NullMarked;
