package org.estafette.algorithm;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A small message by which workers agree on keys through the server, to hide their pushes from it.
 *
 * @param header {@code version} is the round's
 * @param values keys or seeds by worker slot, depending on the topic
 */
public record KeyMessage(Header header, Topic topic, SortedMap<Integer, byte[]> values)
    implements Message {
  public enum Topic {
    /** From a worker, before it pulls: its public key. */
    PUBLIC_KEY,
    /** From the server: the public keys of the round's participants. */
    PARTICIPANTS,
    /** From the server: the workers whose pushes are in the sum, without values. */
    PRESENT,
    /** From a worker: seeds of its own mask and of those that it shares with missing workers. */
    SEEDS
  }

  public KeyMessage {
    values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
  }

  public static KeyMessage of(Header header, Topic topic, Map<Integer, byte[]> values) {
    return new KeyMessage(header, topic, new TreeMap<>(values));
  }
}
