package org.estafette.training.config.key;

import java.util.List;

/**
 * Declares and reads the keys of an extension, which offers it as a service. They are listed,
 * checked, recorded and sent to nodes like those of the core. Stored runs have every key, so the
 * resource {@code migration/extension-keys.conf} says how they open without the extension.
 */
public interface SectionProvider {
  /** The keys, with their meanings and defaults. They may lie in a section of the core. */
  Keys keys();

  /** Checks their values. {@code RunConfig.section} finds the result by its class. */
  Record read(SectionReader values);

  /** The keys or sections that, once they are changed, suit only the present number of workers. */
  default List<String> aboutWorkers() {
    return List.of();
  }

  /**
   * Whether a node that sets this key otherwise than the run is refused, and not only cautioned.
   */
  default boolean mustAgree(String key) {
    return false;
  }

  /** The number of shards, given the number that the run would have without this extension. */
  default int shards(SectionReader values, int usual) {
    return usual;
  }

  /** What it adds to the short name of the run's strategy, beginning with a comma. */
  default String inWords(SectionReader values) {
    return "";
  }

  /** The keys that, once they are changed, give certain members a part that no other can take. */
  default List<String> aboutMachines() {
    return List.of();
  }

  /** Those of these keys with which no node can be a guest, so that any number are members. */
  default List<String> withoutGuests() {
    return aboutMachines();
  }

  /** The kinds of methods that its keys choose. */
  default List<MethodKind<?>> kinds() {
    return List.of();
  }

  /** Whether the run sends more than its model, whose size then says nothing of the streams. */
  default boolean sendsOtherTensors(SectionReader values) {
    return false;
  }
}
