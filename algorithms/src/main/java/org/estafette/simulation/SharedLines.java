package org.estafette.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.estafette.algorithm.PeerId;

/**
 * The transfers on the machines' lines. Those from one participant to another form a stream, and
 * take turns in it. The streams share the senders' uploads and the receivers' downloads by max-min
 * fairness: none can be faster without slowing one that is no faster than itself.
 *
 * <p>A message needs the latency to arrive after its turn on the line. As in a real run, a tensor
 * is lost if sixteen messages already wait for the same receiver. A death ends the machine's
 * transfers, and a message that a fault loses loads no line. A worker beside the coordinator
 * reaches it at once. What one guest sends another passes through the coordinator, which forwards
 * it once it has all of it. A worker's codec is told the speed that its line has when all workers
 * use the coordinator's line at once.
 *
 * <p>With gossip and relay, a newcomer waits for the others' model. The workers' models also travel
 * to the coordinator for each validation and checkpoint, unless the previous ones are still on
 * their way. The run ends when the final ones have arrived. Other models that the coordinator gets
 * or sends load the lines, but nobody waits for them.
 */
final class SharedLines {
  /** Transfers that end within so many seconds end together, since only rounding parts them. */
  private static final double SAME_MOMENT = 1e-9;

  /** Each begin and end changes the rates of all streams, which is slow among more than so many. */
  private static final int MANY_STREAMS = 256;

  /** Among many streams, the rates hold for this share of the mean time that they have left. */
  private static final double SHARE_HELD = 0.03;

  /**
   * Bytes on their way.
   *
   * @param ended runs when the last byte is through
   * @param broken learns why that will never be
   */
  record Transfer(long bytes, Runnable ended, Consumer<String> broken) {}

  /** Two participants, and the machines between which their bytes are travelling. */
  private record Pair(PeerId from, PeerId to, int sender, int receiver) {}

  /** One direction of a line. All but its capacity is worked out anew by {@link #share}. */
  private static final class Direction {
    final double capacity;
    final List<Stream> streams = new ArrayList<>();
    double spare;
    int withoutRate;

    Direction(double capacity) {
      this.capacity = capacity;
    }

    double fairRate() {
      return spare / withoutRate;
    }
  }

  private record Offer(double rate, int direction) implements Comparable<Offer> {
    @Override
    public int compareTo(Offer other) {
      int byRate = Double.compare(rate, other.rate);
      return byRate != 0 ? byRate : Integer.compare(direction, other.direction);
    }
  }

  private static final class Stream {
    final Pair pair;
    final Direction up;
    final Direction down;
    final Deque<Transfer> transfers = new ArrayDeque<>();

    /** Of the first transfer, at the time {@link #countedAt}. */
    double bytesLeft;

    double rate;
    double endsAt;

    Stream(Pair pair, Direction up, Direction down) {
      this.pair = pair;
      this.up = up;
      this.down = down;
    }
  }

  private final boolean firstBeside;
  private final boolean guests;

  /** The upload and the download of the coordinator, and then those of each slot. */
  private final List<Direction> directions = new ArrayList<>();

  /** In the order in which they began, which decides the order of simultaneous arrivals. */
  private final Map<Pair, Stream> streams = new LinkedHashMap<>();

  private double countedAt;
  private boolean shared = true;

  /** Until this time, no stream ends, and a new one waits. */
  private double heldUntil;

  private double nextEnd = Double.POSITIVE_INFINITY;

  SharedLines(SimulationPlan.Lines plan) {
    this.firstBeside = plan.firstBeside();
    this.guests = plan.guests();
    add(plan.coordinator());
    plan.workers().forEach(this::add);
  }

  private void add(SimulationPlan.Line line) {
    directions.add(new Direction(line.upload()));
    directions.add(new Direction(line.download()));
  }

  private int machine(PeerId who) {
    return who.isServer() || (firstBeside && who.slot() == 0) ? 0 : who.slot() + 1;
  }

  /** Puts a transfer behind the pair's earlier ones. It ends at once if nothing holds it up. */
  void begin(double now, PeerId from, PeerId to, Transfer transfer) {
    if (isForwarded(from, to)) {
      Runnable forward =
          () -> begin(Math.max(now, countedAt), new Pair(from, to, 0, machine(to)), transfer);
      begin(
          now,
          new Pair(from, to, machine(from), 0),
          new Transfer(transfer.bytes(), forward, transfer.broken()));
    } else {
      begin(now, new Pair(from, to, machine(from), machine(to)), transfer);
    }
  }

  /** Whether the coordinator passes on what one sends the other. */
  boolean isForwarded(PeerId from, PeerId to) {
    return guests && machine(from) != 0 && machine(to) != 0;
  }

  private void begin(double now, Pair pair, Transfer transfer) {
    Stream stream = streams.get(pair);
    if (stream == null) {
      Direction up = directions.get(2 * pair.sender());
      Direction down = directions.get(2 * pair.receiver() + 1);
      if (transfer.bytes() == 0
          || pair.sender() == pair.receiver()
          || Double.isInfinite(Math.min(up.capacity, down.capacity))) {
        transfer.ended().run();
        return;
      }
      stream = new Stream(pair, up, down);
      if (shared && now < heldUntil) {
        stream.endsAt = Double.POSITIVE_INFINITY;
        nextEnd = heldUntil;
      } else {
        countUntil(now);
      }
      stream.bytesLeft = (double) transfer.bytes();
      streams.put(pair, stream);
    }
    stream.transfers.add(transfer);
  }

  /** The transfers from one to the other that have not ended. */
  int waiting(PeerId from, PeerId to) {
    Stream stream =
        streams.get(new Pair(from, to, machine(from), isForwarded(from, to) ? 0 : machine(to)));
    return stream == null ? 0 : stream.transfers.size();
  }

  /** When the next transfer ends, unless another begins or breaks; infinite if there is none. */
  double nextEnd() {
    if (!shared) {
      share();
    }
    return nextEnd;
  }

  /** Ends the transfers that are due at the {@link #nextEnd}. */
  void endNext() {
    double now = nextEnd();
    countUntil(now);
    List<Transfer> ended = new ArrayList<>();
    for (var all = streams.values().iterator(); all.hasNext(); ) {
      Stream stream = all.next();
      if (stream.endsAt > now + SAME_MOMENT) {
        continue;
      }
      do {
        ended.add(stream.transfers.remove());
      } while (!stream.transfers.isEmpty() && stream.transfers.element().bytes() == 0);
      if (stream.transfers.isEmpty()) {
        all.remove();
      } else {
        stream.bytesLeft = (double) stream.transfers.element().bytes();
      }
    }
    ended.forEach(transfer -> transfer.ended().run());
  }

  /** Breaks off all that a participant sends or receives. */
  void died(double now, PeerId who) {
    countUntil(now);
    for (Stream stream : List.copyOf(streams.values())) {
      if (stream.pair.from().equals(who)) {
        breakOff(stream, "the sender is gone");
      } else if (stream.pair.to().equals(who)) {
        breakOff(stream, "the receiver is gone");
      }
    }
  }

  void clear(String why) {
    List.copyOf(streams.values()).forEach(stream -> breakOff(stream, why));
    shared = false;
  }

  private void breakOff(Stream stream, String why) {
    streams.remove(stream.pair);
    stream.transfers.forEach(transfer -> transfer.broken().accept(why));
  }

  /** Counts the bytes that have travelled at the present rates, which are about to change. */
  private void countUntil(double now) {
    if (now > countedAt) {
      if (!shared) {
        share();
      }
      for (Stream stream : streams.values()) {
        stream.bytesLeft = Math.max(0, stream.bytesLeft - stream.rate * (now - countedAt));
      }
      countedAt = now;
    }
    shared = false;
  }

  /**
   * The direction that can offer its streams the least fixes their rates, and leaves what they do
   * not need at their other ends to the rest. An offer can only rise by that, so it is enough to
   * renew it when its turn comes.
   */
  private void share() {
    for (Direction direction : directions) {
      direction.streams.clear();
      direction.spare = direction.capacity;
    }
    for (Stream stream : streams.values()) {
      stream.rate = Double.NaN;
      stream.up.streams.add(stream);
      stream.down.streams.add(stream);
    }
    PriorityQueue<Offer> offers = new PriorityQueue<>();
    for (int i = 0; i < directions.size(); i++) {
      Direction direction = directions.get(i);
      direction.withoutRate = direction.streams.size();
      if (direction.withoutRate > 0 && Double.isFinite(direction.capacity)) {
        offers.add(new Offer(direction.fairRate(), i));
      }
    }
    nextEnd = Double.POSITIVE_INFINITY;
    while (!offers.isEmpty()) {
      Offer offer = offers.remove();
      Direction direction = directions.get(offer.direction());
      if (direction.withoutRate > 0 && direction.fairRate() > offer.rate()) {
        offers.add(new Offer(direction.fairRate(), offer.direction()));
      } else {
        direction.streams.forEach(stream -> fix(stream, offer.rate()));
      }
    }
    heldUntil = countedAt;
    if (streams.size() > MANY_STREAMS) {
      double left = 0;
      for (Stream stream : streams.values()) {
        left += stream.endsAt - countedAt;
      }
      heldUntil += SHARE_HELD * left / streams.size();
      nextEnd = Math.max(nextEnd, heldUntil);
    }
    shared = true;
  }

  private void fix(Stream stream, double rate) {
    if (Double.isNaN(stream.rate)) {
      stream.rate = rate;
      stream.endsAt = countedAt + stream.bytesLeft / rate;
      nextEnd = Math.min(nextEnd, stream.endsAt);
      stream.up.spare -= rate;
      stream.up.withoutRate--;
      stream.down.spare -= rate;
      stream.down.withoutRate--;
    }
  }
}
