/**
 * A node's management over HTTP: the endpoints in {@code openapi.json}, Akka Management's own
 * (members, readiness, liveness), metrics in the Prometheus format, and the dashboard.
 *
 * <p>Every request first passes {@link RequestAuthorizer}, then a table of exact paths; described
 * routes of Akka Management come last. Every error is a problem document.
 *
 * <p>Allowed here: HTTP, metrics, the views and commands of {@code monitor}. Not allowed: actors of
 * a run, anything that decides how a run goes. Nothing here may block the thread that delivers a
 * run's events.
 */
@NullMarked
package org.estafette.actor.manage;

import org.jspecify.annotations.NullMarked;
