package org.estafette.channel;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;

/**
 * Finds the largest packet that reaches a channel's UDP port. All sizes are sent at once and the
 * receiver confirms each, so a good link takes one round trip, and nothing depends on ICMP.
 *
 * <p>The methods block. They return 0 if nothing arrives, or if the thread is interrupted.
 */
public final class PacketProbe {
  /** The smallest size that is tried. */
  public static final int SMALLEST = 512;

  /** Loopback, jumbo frames, Ethernet, tunnels down to an MTU of 1280, and IPv4's minimum. */
  private static final List<Integer> SIZES =
      List.of(
          65504, 8960, 8192, 4096, 1472, 1440, 1408, 1376, 1344, 1312, 1280, 1248, 1216, 1024,
          SMALLEST);

  private static final long RESEND = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long MIN_WAIT = TimeUnit.MILLISECONDS.toNanos(40);

  /** How often larger packets are sent again after a smaller one has arrived. */
  private static final int RETRIES = 3;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final InetSocketAddress to;
  private final long run;
  private final Duration patience;

  private PacketProbe(InetSocketAddress to, long run, Duration patience) {
    this.to = to;
    this.run = run;
    this.patience = patience;
  }

  /**
   * A probe of a channel, or of a {@link ProbeResponder}.
   *
   * @param patience how long to wait for the first answer
   */
  public static PacketProbe of(InetSocketAddress to, long run, Duration patience) {
    return new PacketProbe(to, run, patience);
  }

  public boolean reaches() {
    return largest(SMALLEST) > 0;
  }

  /**
   * The largest usual size up to {@code limit} that arrives in one piece. Fragments do not count:
   * many networks drop them, and losing one loses the whole packet.
   */
  public int largest(int limit) {
    return search(SIZES.stream().filter(size -> size <= limit).toList(), false);
  }

  /** {@code size} if such packets arrive, even in fragments; otherwise {@link #largest} below. */
  public int preferring(int size) {
    // With a small packet beside it, the loss of the large one is known after a few round trips.
    int found = search(List.of(size, SMALLEST), true);
    return found == size || found == 0 ? found : largest(size - 1);
  }

  private int search(List<Integer> sizes, boolean fragments) {
    if (to.isUnresolved() || sizes.isEmpty()) {
      return 0;
    }
    boolean v6 = to.getAddress() instanceof Inet6Address;
    try (DatagramChannel socket =
            DatagramChannel.open(v6 ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET);
        Selector selector = Selector.open()) {
      if (!fragments && socket.supportedOptions().contains(ExtendedSocketOptions.IP_DONTFRAGMENT)) {
        socket.setOption(ExtendedSocketOptions.IP_DONTFRAGMENT, true);
      }
      socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      return new Search(socket, selector, sizes).run();
    } catch (IOException | UnsupportedOperationException e) {
      ChannelLog.LOG.debug("cannot probe {}: {}", to, e.toString());
      return 0;
    }
  }

  /** One search through sizes that are sorted from the largest to the smallest. */
  private final class Search {
    private final DatagramChannel socket;
    private final Selector selector;
    private final List<Integer> sizes;
    private final int firstId = RANDOM.nextInt(1 << 30);
    private final ByteBuffer answer = ByteBuffer.allocate(256);

    /** Index of the largest size that has arrived, and of the largest that could be sent. */
    private int arrived;

    private int sent;

    Search(DatagramChannel socket, Selector selector, List<Integer> sizes) {
      this.socket = socket;
      this.selector = selector;
      this.sizes = sizes;
      this.arrived = sizes.size();
    }

    int run() throws IOException {
      long began = System.nanoTime();
      while (arrived == sizes.size()) {
        long left = began + patience.toNanos() - System.nanoTime();
        if (left <= 0 || Thread.currentThread().isInterrupted() || !sendLarger()) {
          return 0;
        }
        await(Math.min(RESEND, left), sizes.size() - 1);
      }
      long wait = Math.clamp(2 * (System.nanoTime() - began), MIN_WAIT, 2 * RESEND);
      for (int i = 0; i < RETRIES && sent < arrived && sendLarger(); i++) {
        await(wait, sent);
      }
      return sizes.get(arrived);
    }

    /** Sends all that are larger than what has arrived; returns false if none could be sent. */
    private boolean sendLarger() {
      sent = arrived;
      for (int i = 0; i < arrived; i++) {
        ByteBuffer packet = ByteBuffer.allocate(sizes.get(i));
        ProbeFormat.request(packet, run, firstId + i);
        try {
          socket.send(packet, to);
          sent = Math.min(sent, i);
        } catch (IOException e) {
          // Too large for the first link, or stopped by this machine's firewall.
          ChannelLog.LOG.debug("{} bytes not sent to {}: {}", sizes.get(i), to, e.toString());
        }
      }
      return sent < arrived;
    }

    /** Reads answers until the size with that index, or a larger one, has arrived. */
    private void await(long nanos, int wanted) throws IOException {
      long deadline = System.nanoTime() + nanos;
      boolean last = false;
      while (arrived > wanted && !last) {
        long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        last = left <= 0 || Thread.currentThread().isInterrupted();
        selector.select(key -> {}, Math.max(1, left));
        for (int n = 0; n < 64 && socket.receive(answer.clear()) != null; n++) {
          int index = ProbeFormat.answered(answer.flip()).orElse(-1) - firstId;
          if (index >= 0 && index < arrived) {
            arrived = index;
          }
        }
      }
    }
  }
}
