package org.estafette.algorithm;

import java.util.ServiceLoader;

/**
 * What users call a {@linkplain PeerId#subserver(int) subserver}. The extension that starts them
 * offers this as a service.
 */
public interface SubserverNames {
  /** The text before the number in a subserver's name. */
  String PREFIX =
      ServiceLoader.load(SubserverNames.class, SubserverNames.class.getClassLoader())
              .findFirst()
              .map(SubserverNames::word)
              .orElse("subserver")
          + "-";

  /** One word in lower case. */
  String word();
}
