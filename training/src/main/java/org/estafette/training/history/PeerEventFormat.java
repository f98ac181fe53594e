package org.estafette.training.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Collectors;
import org.estafette.algorithm.peer.LedgerEntry;
import org.estafette.history.PeerEvent;

/**
 * The part of {@link EventFormat} for runs without a server, whose fields are the records'
 * components.
 */
final class PeerEventFormat {
  private static final Map<String, Class<?>> TYPES =
      Map.ofEntries(
          Map.entry("message_sent", PeerEvent.Sent.class),
          Map.entry("message_doubled", PeerEvent.Duplicated.class),
          Map.entry("message_lost", PeerEvent.Lost.class),
          Map.entry("message_received", PeerEvent.Received.class),
          Map.entry("message_refused", PeerEvent.Refused.class),
          Map.entry("message_ended", PeerEvent.Ended.class),
          Map.entry("graph", PeerEvent.Wired.class),
          Map.entry("worker_gone", PeerEvent.Gone.class),
          Map.entry("restored", LedgerEntry.Restored.class),
          Map.entry("round_counted", LedgerEntry.Counted.class),
          Map.entry("round_withdrawn", LedgerEntry.Withdrawn.class),
          Map.entry("step_repeated", LedgerEntry.Repeated.class),
          Map.entry("skipped", LedgerEntry.Skipped.class),
          Map.entry("mean", LedgerEntry.Mean.class),
          Map.entry("finished", LedgerEntry.Finished.class));
  private static final Map<Class<?>, String> FACTS =
      TYPES.entrySet().stream().collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
  private static final ObjectMapper RECORDS =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .build();

  private PeerEventFormat() {}

  static void write(PeerEvent event, ObjectNode line) {
    Object fields = event instanceof PeerEvent.Entered e ? e.entry() : event;
    line.put("fact", FACTS.get(fields.getClass())).setAll(RECORDS.<ObjectNode>valueToTree(fields));
  }

  static PeerEvent read(String fact, double at, JsonNode line) throws IOException {
    Class<?> type = TYPES.get(fact);
    if (type == null) {
      throw new IOException("fact=" + fact + " (expected an event type of schema 1)");
    }
    try {
      Object fields = RECORDS.treeToValue(line, type);
      return fields instanceof LedgerEntry entry
          ? new PeerEvent.Entered(at, entry)
          : (PeerEvent) fields;
    } catch (JsonProcessingException e) {
      throw new IOException("fact=" + fact + ": " + e.getOriginalMessage(), e);
    }
  }
}
