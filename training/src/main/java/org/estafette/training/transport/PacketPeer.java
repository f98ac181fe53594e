package org.estafette.training.transport;

import org.estafette.channel.Endpoint;
import org.jspecify.annotations.Nullable;

/**
 * A registered host.
 *
 * @param endpoint null if packets for it go through the coordinator
 * @param worker the slot under which fault plans know it; null for none
 */
public record PacketPeer(int host, @Nullable Endpoint endpoint, @Nullable Integer worker) {}
