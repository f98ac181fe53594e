/**
 * {@code estafette topology} and its analysis: computed once, shown as text or JSON.
 *
 * <p>Allowed here: graphs and their descriptions; options and files only in {@code
 * TopologyCommand}. Not allowed: runs.
 */
@NullMarked
package org.estafette.cli.topology;

import org.jspecify.annotations.NullMarked;
