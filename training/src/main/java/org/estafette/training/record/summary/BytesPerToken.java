package org.estafette.training.record.summary;

/**
 * Traffic to and from the server: bytes of tensors divided by the tokens that all workers trained
 * on, since the run began or was resumed.
 *
 * @param pushes sent by workers
 * @param answers received by workers
 */
public record BytesPerToken(double pushes, double answers) {}
