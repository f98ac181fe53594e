/**
 * The client side of commands to a running cluster: finds its management, sends requests, explains
 * refusals, and formats the answers.
 *
 * <p>Allowed here: the monitor's records, keys, HTTP. Not allowed: options and exit statuses, which
 * belong to the command line; a run, which is reached over HTTP only.
 */
@NullMarked
package org.estafette.cli.client;

import org.jspecify.annotations.NullMarked;
