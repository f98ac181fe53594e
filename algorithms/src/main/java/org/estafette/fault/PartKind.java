package org.estafette.fault;

/**
 * What the parts are called into which an extension divides a worker.
 *
 * @param name of one part in messages, and its key in fault plans
 * @param whole what such a worker is, with its article
 */
public record PartKind(String name, String whole) {}
