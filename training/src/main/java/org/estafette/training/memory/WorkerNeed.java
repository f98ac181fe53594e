package org.estafette.training.memory;

/**
 * The bytes that a worker with the whole model needs.
 *
 * @param base the frozen model, of which a GPU has a copy
 * @param host in main memory on any machine
 * @param device on the GPU if there is one
 */
public record WorkerNeed(long base, long host, long device) {}
