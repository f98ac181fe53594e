package org.estafette.training.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import org.estafette.training.text.Json;

/** Fills in the fields that stored JSON lacks because they were added after it was written. */
public final class EarlierFields {
  /**
   * The fields that one kind of object has gained.
   *
   * @param marks fields that all objects of this kind have, and no other object
   * @param missing a JSON object with the values of the added fields
   */
  private record Added(List<String> marks, String missing) {}

  private static final List<Added> ALL =
      List.of(
          // ServerState
          new Added(
              List.of("schema", "shardProgress"),
              """
              {"guard": {"norms": [], "refusedInARow": 0, "suspects": []}, "open": []}\
              """),
          // GuardState
          new Added(List.of("refusedInARow", "suspects"), "{\"outliers\": []}"),
          // WorkerState
          new Added(List.of("waiting", "current"), "{\"vectors\": [], \"codec\": {}}"),
          // TrainerState
          new Added(List.of("optimizerStep", "moments"), "{\"numbers\": []}"),
          // RunScores.Saved
          new Added(List.of("checksum", "score"), "{\"marks\": []}"),
          // PairedMachines.Seen
          new Added(List.of("at", "device"), "{\"hosts\": [], \"twins\": []}"));

  private EarlierFields() {}

  /** The content of a stored file, with all of today's fields. */
  public static byte[] complete(byte[] json) throws IOException {
    JsonNode root = Json.LINES.readTree(json);
    complete(root);
    return Json.LINES.writeValueAsBytes(root);
  }

  private static void complete(JsonNode node) throws IOException {
    for (Added added : ALL) {
      if (node instanceof ObjectNode object && added.marks().stream().allMatch(object::has)) {
        Json.LINES
            .readTree(added.missing())
            .properties()
            .forEach(field -> object.putIfAbsent(field.getKey(), field.getValue()));
      }
    }
    for (JsonNode child : node) {
      complete(child);
    }
  }
}
