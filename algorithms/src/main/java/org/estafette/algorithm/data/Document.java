package org.estafette.algorithm.data;

import org.estafette.algorithm.random.CounterRandom;

/**
 * One text of a corpus.
 *
 * @param source where it belongs: a JDK module, a folder. Non-iid partitions group by source
 * @param name its name within the source, such as a path
 * @param bytes the text; not changed, and not copied, which would double the memory
 * @param key decides on which side of the validation split the document lies, and in which shard.
 *     Must be the same on every node, or one node trains on another's validation data
 */
public record Document(String source, String name, byte[] bytes, long key) {
  /** A document whose key depends on its source and name, which must be the same on every node. */
  public Document(String source, String name, byte[] bytes) {
    this(
        source, name, bytes, CounterRandom.key(CounterRandom.key(source), CounterRandom.key(name)));
  }

  public int size() {
    return bytes.length;
  }

  @Override
  public String toString() {
    return "Document[" + source + "/" + name + ", " + bytes.length + " bytes]";
  }
}
