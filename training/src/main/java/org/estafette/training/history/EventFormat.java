package org.estafette.training.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Locale;
import org.estafette.algorithm.Refusal;
import org.estafette.history.HistoryEvent;
import org.estafette.history.PeerEvent;
import org.estafette.history.PushId;

/** Writes an event as a line of JSON and reads it back. */
final class EventFormat {
  static final ObjectMapper JSON = new ObjectMapper();

  private EventFormat() {}

  static ObjectNode write(HistoryEvent event) {
    ObjectNode o = JSON.createObjectNode();
    o.put("at", event.at());
    switch (event) {
      case HistoryEvent.Sent f ->
          named(o, "sent", f.name()).put("base", f.base()).put("digest", hex(f.digest()));
      case HistoryEvent.Withdrawn f ->
          o.put("fact", "withdrawn")
              .put("slot", f.slot())
              .put("life", f.incarnation())
              .put("first", f.first())
              .put("last", f.last());
      case HistoryEvent.Duplicated f -> named(o, "doubled", f.name());
      case HistoryEvent.Lost f -> named(o, "lost", f.name()).put("why", f.why());
      case HistoryEvent.Received f -> named(o, "received", f.name()).put("digest", hex(f.digest()));
      case HistoryEvent.Applied f ->
          named(o, "applied", f.name())
              .put("epoch", f.generation())
              .put("version", f.version())
              .put("weight", f.weight())
              .put("turn", f.turn())
              .put("first_step", f.steps().first())
              .put("steps", f.steps().count())
              .put("step_samples", f.steps().samples())
              .put("batch", f.steps().batchSize());
      case HistoryEvent.Refused f -> named(o, "refused", f.name()).put("reason", f.reason().key());
      case HistoryEvent.Serving f ->
          o.put("fact", "serving").put("epoch", f.generation()).put("version", f.version());
      case HistoryEvent.ServerGone f -> o.put("fact", "server_gone");
      case PeerEvent f -> PeerEventFormat.write(f, o);
    }
    return o;
  }

  private static ObjectNode named(ObjectNode o, String event, PushId name) {
    return o.put("fact", event)
        .put("run", name.run())
        .put("slot", name.slot())
        .put("life", name.incarnation())
        .put("push", name.sequence());
  }

  private static String hex(long digest) {
    return Long.toHexString(digest);
  }

  /** Throws an {@link IOException} if the line is not a valid event. */
  static HistoryEvent read(JsonNode o) throws IOException {
    double at = number(o, "at").asDouble();
    String event = o.path("fact").asText();
    return switch (event) {
      case "sent" -> new HistoryEvent.Sent(at, name(o), number(o, "base").asLong(), digest(o));
      case "withdrawn" ->
          new HistoryEvent.Withdrawn(
              at,
              number(o, "slot").asInt(),
              number(o, "life").asInt(),
              number(o, "first").asLong(),
              number(o, "last").asLong());
      case "doubled" -> new HistoryEvent.Duplicated(at, name(o));
      case "lost" -> new HistoryEvent.Lost(at, name(o), o.path("why").asText());
      case "received" -> new HistoryEvent.Received(at, name(o), digest(o));
      case "applied" ->
          new HistoryEvent.Applied(
              at,
              name(o),
              number(o, "epoch").asLong(),
              number(o, "version").asLong(),
              number(o, "weight").asDouble(),
              number(o, "turn").asLong(),
              steps(o));
      case "refused" -> new HistoryEvent.Refused(at, name(o), refusal(o.path("reason").asText()));
      case "serving" ->
          new HistoryEvent.Serving(at, number(o, "epoch").asLong(), number(o, "version").asLong());
      case "server_gone" -> new HistoryEvent.ServerGone(at);
      default -> PeerEventFormat.read(event, at, o);
    };
  }

  /** All four fields are optional: a step is whole without them, and a push has no steps. */
  private static HistoryEvent.Steps steps(JsonNode o) throws IOException {
    int samples = o.path("step_samples").asInt(1);
    int batch = o.path("batch").asInt(1);
    if (samples < 1 || samples > batch) {
      throw new IOException("step_samples=" + samples + " (expected 1 … batch=" + batch + ")");
    }
    return new HistoryEvent.Steps(
        o.path("first_step").asLong(), o.path("steps").asInt(), samples, batch);
  }

  private static PushId name(JsonNode o) throws IOException {
    return new PushId(
        number(o, "run").asLong(),
        number(o, "slot").asInt(),
        number(o, "life").asInt(),
        number(o, "push").asLong());
  }

  private static JsonNode number(JsonNode o, String key) throws IOException {
    JsonNode value = o.path(key);
    if (!value.isNumber()) {
      throw new IOException(key + "=" + value + " (expected a number)");
    }
    return value;
  }

  private static long digest(JsonNode o) throws IOException {
    try {
      return Long.parseUnsignedLong(o.path("digest").asText(), 16);
    } catch (NumberFormatException e) {
      throw new IOException("digest=" + o.path("digest") + " (expected hexadecimal digits)", e);
    }
  }

  private static Refusal refusal(String key) throws IOException {
    try {
      return Refusal.valueOf(key.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IOException("reason=" + key + " (expected a known refusal reason)", e);
    }
  }
}
