package org.estafette.extension.regions;

import com.google.auto.service.AutoService;
import org.estafette.algorithm.SubserverNames;

/** The server of the first region is called region-0. */
@AutoService(SubserverNames.class)
public final class RegionNames implements SubserverNames {
  @Override
  public String word() {
    return "region";
  }
}
