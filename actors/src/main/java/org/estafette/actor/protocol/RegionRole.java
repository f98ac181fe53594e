package org.estafette.actor.protocol;

import org.estafette.training.record.PlainText;

/**
 * What somebody who registers is to a region.
 *
 * @param name of the region
 * @param server whether it offers to be the region's server; otherwise it is one of its workers
 */
public record RegionRole(String name, boolean server) {
  public RegionRole {
    name = PlainText.line(name, PlainText.NAME);
  }
}
