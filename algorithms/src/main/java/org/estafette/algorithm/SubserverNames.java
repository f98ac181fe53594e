package org.estafette.algorithm;

import java.util.ServiceLoader;

/**
 * What users call a {@linkplain PeerId#subserver(int) subserver}. The extension that starts them
 * offers this as a service.
 */
public interface SubserverNames {
  /** What stands before the number in each of their names. */
  String PREFIX =
      ServiceLoader.load(SubserverNames.class, SubserverNames.class.getClassLoader())
              .findFirst()
              .map(SubserverNames::word)
              .orElse("subserver")
          + "-";

  /** One word in lower case. */
  String word();
}
