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
}
