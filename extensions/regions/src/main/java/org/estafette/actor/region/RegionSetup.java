package org.estafette.actor.region;

import java.util.function.Consumer;
import org.estafette.actor.protocol.NodeFacts;
import org.estafette.notice.Notice;
import org.estafette.training.config.RunConfig;
import org.estafette.training.exchange.Exchange;
import org.estafette.training.feature.regions.ConfiguredRegions;
import org.estafette.training.run.RunParts;
import org.estafette.training.transport.TensorPort;

/**
 * What the actor of a region's server needs.
 *
 * @param key identifies it across restarts: a server with the same key replaces it at once
 * @param name of the region
 * @param run number of the run
 * @param regions makes the participant
 * @param encoders makes the encoder for the slow link
 * @param facts what it tells the run about its machine
 * @param notices receives messages for the user
 */
public record RegionSetup(
    String key,
    String name,
    long run,
    RunConfig config,
    ConfiguredRegions regions,
    Exchange encoders,
    TensorPort port,
    NodeFacts facts,
    Consumer<Notice> notices) {
  /**
   * Takes from a node's parts those that it needs.
   *
   * @param node the node's key
   */
  public static RegionSetup of(
      String node,
      String name,
      long run,
      RunParts parts,
      TensorPort port,
      NodeFacts facts,
      Consumer<Notice> notices) {
    return new RegionSetup(
        node + "-server-" + name,
        name,
        run,
        parts.config(),
        new ConfiguredRegions(parts.exchange().setup()),
        parts.exchange(),
        port,
        facts.noting("as server of " + name),
        notices);
  }
}
