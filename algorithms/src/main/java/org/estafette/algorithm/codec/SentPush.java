package org.estafette.algorithm.codec;

import org.estafette.memory.Float32Vector;
import org.jspecify.annotations.Nullable;

/**
 * A push whose outcome has not been reported to its codec yet. Holds the encoded bytes or, after a
 * restart, the decoded vector.
 *
 * @param incarnation of the worker that sent it
 * @param generation of the server that it was sent to
 * @param sequence number of the message
 */
public record SentPush(
    int incarnation,
    long generation,
    long sequence,
    EncodedVector.@Nullable Payload payload,
    @Nullable Float32Vector vector) {}
