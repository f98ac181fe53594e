package org.estafette.training.engine.torch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.commons.io.function.Uncheck;
import org.estafette.cache.CacheFiles;
import org.estafette.training.machine.DeviceProof;

/** Remembers the traces of a device, beside its proof. Thread-safe. */
final class Traces {
  private static final JsonMapper SORTED =
      JsonMapper.builder().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();

  private final DeviceProof proof;
  private final Map<Path, MemoryTrace> known = new HashMap<>();

  Traces(DeviceProof proof) {
    this.proof = proof;
  }

  /** The cached trace for a request. The {@code engine} is asked only if there is none. */
  synchronized MemoryTrace of(Map<String, Object> request, Supplier<JsonNode> engine) {
    return known.computeIfAbsent(
        proof.noteOn(Uncheck.get(() -> SORTED.writeValueAsString(request))),
        note -> MemoryTrace.of(recall(note).orElseGet(() -> remember(note, engine.get()))));
  }

  private static Optional<JsonNode> recall(Path note) {
    try {
      return Optional.of(SORTED.readTree(note.toFile())).filter(answer -> answer.has("weights"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static JsonNode remember(Path note, JsonNode answer) {
    if (answer.has("failure")) {
      return answer; // Its cause may be gone by the next run.
    }
    try {
      CacheFiles.write(note, part -> Files.writeString(part, answer.toString()));
    } catch (IOException e) {
      // The next run traces the model again.
    }
    return answer;
  }
}
