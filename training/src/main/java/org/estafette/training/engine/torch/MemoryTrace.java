package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * The bytes that a model took when the engine ran it on fake tensors; see {@code trace.py}.
 *
 * @param weights the frozen ones on the device
 * @param tables the frozen ones that stay in main memory
 * @param loading what loading adds in main memory at its peak
 * @param activations what a pass with its gradient adds at its peak
 * @param cachePerToken of the keys and values of a text that is continued; 0 unless it was asked
 *     for
 * @param cachePerText what such a text keeps whatever its length, as recurrent layers do
 * @param slowPaths a sentence for users about each fused kernel that the model lacks
 * @param routerNote how a mixture of experts is balanced; empty for another model
 * @param routerCaution takes the place of that note if the routers may collapse
 * @param failure why the model needs real values for a pass; empty if it does not
 */
record MemoryTrace(
    long weights,
    long tables,
    long loading,
    long activations,
    long cachePerToken,
    long cachePerText,
    List<String> slowPaths,
    String routerNote,
    String routerCaution,
    String failure) {
  static MemoryTrace of(JsonNode answer) {
    return new MemoryTrace(
        answer.path("weights").asLong(),
        answer.path("tables").asLong(),
        answer.path("loading").asLong(),
        answer.path("activations").asLong(),
        answer.path("cache_per_token").asLong(),
        answer.path("cache_per_text").asLong(),
        TorchProcess.texts(answer.path("slow_paths")),
        answer.path("router_note").asText(),
        answer.path("router_caution").asText(),
        answer.path("failure").asText());
  }
}
