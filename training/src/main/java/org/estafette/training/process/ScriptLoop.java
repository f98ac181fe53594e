package org.estafette.training.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.estafette.algorithm.ledger.Loop;
import org.estafette.training.monitor.ScriptData;

/**
 * What a script says about a loop that it begins. A guest can say anything, so each number is
 * brought into its range.
 *
 * @param number counts the script's loops over {@code share}, from 0
 * @param start its first step, if the run has told the script before; otherwise negative
 * @param steps its length; negative if it has none, or that is not known yet
 * @param expected about that length; 0 if the script has no idea
 * @param stretch see {@link Loop#stretch}
 * @param parts into which the script divides a batch; 0 if it could, but has not asked for that
 */
public record ScriptLoop(
    Kind kind,
    int number,
    long start,
    long steps,
    long expected,
    long stretch,
    int parts,
    ScriptData data) {
  /** How a loop ends. */
  public enum Kind {
    /** The script draws its own batches until the run is over. */
    OWN,

    /** The script draws its own batches, and comes to an end by itself. */
    FINITE,
    /** It goes on until the run is over. */
    ENDLESS,
    /** It is one epoch of those that the script takes until the run is over. */
    REPEATED,
    /** It is one epoch, and more may follow. */
    EPOCH,
    /** It holds all epochs of the script. */
    WHOLE;

    /** Whether the script comes to an end by itself. */
    public boolean isFinite() {
      return this == EPOCH || this == WHOLE || this == FINITE;
    }

    /** Whether the run's queue has a last step for the loop. */
    public boolean ends() {
      return !isOwn() && this != ENDLESS;
    }

    /** Whether the script draws its own batches. */
    public boolean isOwn() {
      return this == OWN || this == FINITE;
    }
  }

  /** The loop of a script that says nothing. */
  static final ScriptLoop UNTOLD = new ScriptLoop(Kind.OWN, 0, -1, -1, 0, 0, 1, ScriptData.NONE);

  private static final long MOST_STEPS = Loop.ENDLESS / 4;

  public ScriptLoop {
    number = Math.max(0, number);
    start = Math.min(start, MOST_STEPS);
    steps = Math.min(steps, MOST_STEPS);
    expected = Math.clamp(expected, 0, MOST_STEPS);
    stretch = Math.clamp(stretch, 0, MOST_STEPS);
    parts = Math.clamp(parts, 0, Loop.UNITS);
  }

  /** Reads a message's field {@code loop}, or throws {@link IllegalArgumentException}. */
  static ScriptLoop read(JsonNode loop) {
    Map<String, String> tensors = new TreeMap<>();
    loop.path("tensors").properties().forEach(e -> tensors.put(e.getKey(), e.getValue().asText()));
    return new ScriptLoop(
        Kind.valueOf(loop.path("kind").asText().toUpperCase(Locale.ROOT)),
        loop.path("number").asInt(),
        loop.path("start").asLong(-1),
        loop.path("steps").asLong(-1),
        loop.path("expected").asLong(),
        loop.path("stretch").asLong(),
        loop.path("parts").asInt(1),
        new ScriptData(
            loop.path("batches").asLong(),
            loop.path("accumulated").asInt(),
            loop.path("width").asInt(),
            list(loop.path("order"), JsonNode::asText),
            list(loop.path("content"), JsonNode::asText),
            list(loop.path("sketch"), JsonNode::asDouble),
            tensors));
  }

  private static <T> List<T> list(JsonNode array, Function<JsonNode, T> read) {
    return array.valueStream().map(read).toList();
  }

  /** This loop, once the run has said where it begins. */
  public ScriptLoop startingAt(long step) {
    return new ScriptLoop(kind, number, step, steps, expected, stretch, parts, data);
  }
}
