/**
 * The names that other people's commands and logging configurations use. The command line itself is
 * in {@code org.estafette.cli}.
 */
@NullMarked
package org.estafette.actor.cli;

import org.jspecify.annotations.NullMarked;
