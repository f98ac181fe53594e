package org.estafette.actor.host;

import org.estafette.actor.protocol.HostOffer;
import org.estafette.actor.protocol.HostPurpose;
import org.estafette.actor.protocol.NodeFacts;

/**
 * A host, as the coordinator knows it.
 *
 * @param number its address for packets, which the run never uses again
 * @param key identifies it across restarts
 * @param guest whether it is reached through the gateway
 */
public record HostInfo(
    int number, String key, HostPurpose purpose, NodeFacts facts, HostOffer offer, boolean guest) {}
