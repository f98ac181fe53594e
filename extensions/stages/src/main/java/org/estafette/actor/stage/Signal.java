package org.estafette.actor.stage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.estafette.algorithm.Packet;
import org.estafette.algorithm.model.LayerRange;
import org.estafette.algorithm.stage.chain.ChainPlan;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/** What the coordinator and a stage host say to each other besides training, as a packet's head. */
sealed interface Signal {
  /** Tells these packets from those of a chain: "CHN1". */
  int MAGIC = 0x43484e31;

  /** Stands for "no chain" in place of a chain's id. */
  long NO_CHAIN = 0;

  /** To a host: become a stage of this chain. */
  record Load(ChainPlan plan, boolean recompute) implements Signal {}

  /** To a host: its chain has ended. */
  record Release() implements Signal {}

  /** What a host does. The order is on the wire. */
  enum Activity {
    WAITING,
    COMPUTING,
    HANGING
  }

  /**
   * From a host, every second and whenever it has news.
   *
   * @param chain whose stage it has loaded
   * @param held the layers that it has, or is loading; null for none
   * @param progress rises with each packet that it takes and each operation
   * @param busy the share of its recent time in which it computed; NaN before it has trained
   * @param leaving whether it wants to leave after its chain's round
   */
  record Report(
      long chain,
      @Nullable LayerRange held,
      long progress,
      Activity activity,
      double busy,
      boolean leaving)
      implements Signal {
    public Report {
      busy = Math.clamp(busy, 0, 1);
    }
  }

  /** From a host: it got a packet with which its chain cannot go on. */
  record Broken(long chain, String why) implements Signal {
    public Broken {
      why = PlainText.line(why, PlainText.REASON);
    }
  }

  default Packet packet() {
    ByteBuffer out = ByteBuffer.allocate(Packet.MAX_HEAD).putInt(MAGIC);
    switch (this) {
      case Load m -> out.put((byte) 1).put(flag(m.recompute())).put(m.plan().encode());
      case Release _ -> out.put((byte) 2);
      case Report m -> {
        LayerRange held = m.held();
        out.put((byte) 3).putLong(m.chain());
        out.putInt(held == null ? 0 : held.first()).putInt(held == null ? 0 : held.end());
        out.putLong(m.progress())
            .put((byte) m.activity().ordinal())
            .putDouble(m.busy())
            .put(flag(m.leaving()));
      }
      case Broken m -> out.put((byte) 4).putLong(m.chain()).put(m.why().getBytes(UTF_8));
    }
    return Packet.of(Arrays.copyOf(out.array(), out.position()));
  }

  private static byte flag(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  /**
   * Reads a packet, and closes it.
   *
   * @throws IllegalArgumentException if it is no signal
   */
  static Signal of(Packet packet) {
    packet.close();
    ByteBuffer in = ByteBuffer.wrap(packet.head());
    try {
      int kind = in.getInt() == MAGIC ? in.get() : 0;
      return switch (kind) {
        case 1 -> {
          boolean recompute = in.get() != 0;
          yield new Load(ChainPlan.decode(in), recompute);
        }
        case 2 -> new Release();
        case 3 ->
            new Report(
                in.getLong(),
                range(in),
                in.getLong(),
                activity(in.get()),
                in.getDouble(),
                in.get() != 0);
        case 4 -> new Broken(in.getLong(), UTF_8.decode(in).toString());
        default ->
            throw new IllegalArgumentException(
                "a packet of an unknown kind (expected the same release on all stages)");
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("a packet that ends early", e);
    }
  }

  private static Activity activity(byte code) {
    Activity[] known = Activity.values();
    return code >= 0 && code < known.length ? known[code] : Activity.COMPUTING;
  }

  private static @Nullable LayerRange range(ByteBuffer in) {
    int first = in.getInt();
    int end = in.getInt();
    return end == 0 ? null : new LayerRange(first, end);
  }
}
