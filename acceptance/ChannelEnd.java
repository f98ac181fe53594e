import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.estafette.channel.ChannelConfig;
import org.estafette.channel.ChannelListener;
import org.estafette.channel.Endpoint;
import org.estafette.channel.FrameHeader;
import org.estafette.channel.FrameKey;
import org.estafette.channel.SendCallback;
import org.estafette.channel.TensorChannel;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;

/**
 * One end of transfers through the tensor channel; transfers.py says how it is spoken to. Its
 * arguments are the bytes of a transfer, those of a term, and its machine's address. A sender also
 * gets its number of streams, and what the receiver has printed first.
 */
public final class ChannelEnd implements ChannelListener {
  private static final long RUN = 1;
  private static final FrameKey KEY = FrameKey.of(new byte[32]);

  /** What a node's search for the packet size finds on Ethernet. */
  private static final int MTU = 1472;

  private final Lease vector;

  private ChannelEnd(long bytes) {
    vector = Lease.unpooled(Float32Vector.allocate(bytes / Float.BYTES));
  }

  public static void main(String[] args) {
    long bytes = Long.parseLong(args[0]);
    int term = Integer.parseInt(args[1]);
    boolean sends = args.length > 3;
    ChannelEnd end = new ChannelEnd(bytes);
    List<TensorChannel> channels = new ArrayList<>();
    for (int i = 0; i < (sends ? Integer.parseInt(args[3]) : 1); i++) {
      ChannelConfig.Builder config =
          ChannelConfig.builder("end-" + i, RUN).key(KEY).udp(args[2], 0);
      channels.add(
          TensorChannel.open(config.udpMtu(MTU).termLength(term).expectedLinks(1).build(), end));
    }
    Endpoint own = channels.getFirst().endpoint();
    IO.println(String.join(" ", own.host(), own.directory(), "" + own.stream(), own.udp()));
    for (long sequence = 0; IO.readln() != null; sequence++) {
      Endpoint to = new Endpoint(args[4], args[5], Integer.parseInt(args[6]), args[7]);
      FrameHeader header = new FrameHeader(RUN, 1, 1, sequence, 0);
      for (TensorChannel channel : channels) {
        channel.send(to, header, new byte[0], end.vector, bytes, SendCallback.IGNORE);
      }
    }
    channels.forEach(TensorChannel::close);
  }

  @Override
  public Lease lease(FrameHeader header, long payloadBytes) {
    return vector;
  }

  @Override
  public void received(FrameHeader header, ByteBuffer meta, Lease payload, long payloadBytes) {
    IO.println("arrived");
  }

  @Override
  public void channelLost(String why, Throwable cause) {
    IO.println(why);
  }
}
