package org.estafette.channel;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.RttMeasurementFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/** The media driver's end of a UDP port, which also answers a {@link PacketProbe}. */
final class ProbedEndpoint extends ReceiveChannelEndpoint {
  private final long run;

  ProbedEndpoint(
      UdpChannel channel,
      DataPacketDispatcher dispatcher,
      AtomicCounter status,
      MediaDriver.Context context,
      long run) {
    super(channel, dispatcher, status, context);
    this.run = run;
  }

  @Override
  public void onRttMeasurement(
      RttMeasurementFlyweight frame,
      UnsafeBuffer buffer,
      int length,
      InetSocketAddress source,
      int transport) {
    ByteBuffer answer = ProbeFormat.echo(frame, length, run);
    if (answer == null) {
      super.onRttMeasurement(frame, buffer, length, source, transport);
    } else {
      sendTo(answer, source);
    }
  }
}
