package org.estafette.training.record.summary;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * The link of a worker. Bytes are counted over its incarnations, since the server last started.
 *
 * @param roundTripSeconds of a control message, the shortest of the last few; null before the first
 * @param sentBytes of the tensors that the worker has sent
 * @param receivedBytes of those that it has received
 * @param codec of the last tensor that it sent, "none" for float32; null before the first
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record WorkerLink(
    @Nullable Double roundTripSeconds,
    long sentBytes,
    long receivedBytes,
    @Nullable String codec) {}
