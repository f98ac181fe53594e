package org.estafette.algorithm.server.direct;

import static org.estafette.algorithm.scheduler.Constants.DIRECT_BELOW_BITS;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.estafette.algorithm.DirectShare;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.NamedSums;
import org.estafette.algorithm.NamedSums.Change;
import org.estafette.algorithm.Outline;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.codec.AutoFormats;
import org.estafette.algorithm.codec.AutoFormats.Format;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.guard.CoordinateSample;
import org.estafette.algorithm.scheduler.Sketcher;
import org.estafette.algorithm.server.ForwardingWorker;
import org.estafette.algorithm.server.LocalSgdWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.direct.DirectMessage.Call;
import org.estafette.algorithm.server.direct.DirectMessage.Orders;
import org.estafette.algorithm.server.direct.DirectMessage.Partition;
import org.estafette.algorithm.server.direct.DirectMessage.Receipt;
import org.estafette.algorithm.server.direct.DirectMessage.Slice;
import org.estafette.algorithm.server.direct.DirectMessage.Sum;
import org.estafette.algorithm.server.direct.DirectMessage.Want;
import org.estafette.memory.Layout;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a worker that encodes its pushes, and has it take part in the direct exchange whenever the
 * server says so. The wrapped worker still sees one push and one answer in each round.
 */
public final class DirectWorker extends ForwardingWorker {

  private static final String WANT = "sums";

  /** The error feedback of the worker's codec. */
  public interface Errors {
    /** Adds that share of a lost slice to the error, so that a later push carries it. */
    void takeBack(PackedVector push, int slice, int slices, double share);

    /** Whether the latest push is a stopping worker's whole push, whose format fits no exchange. */
    boolean isLastPush();
  }

  /** A push that awaits its receipt. */
  private record Sent(Outline outline, Lease memory, PackedVector values) {}

  /** An answer that awaits its sums. */
  private record Due(GlobalModel answer, List<Change> changes) {}

  private final Errors errors;
  private final AutoFormats formats;
  private final Sketcher sketcher;
  private final CoordinateSample directions;
  private final DirectWire wire = new DirectWire();
  private final SliceOwner owner;
  private final ReceivedSums sums;
  private final NavigableMap<Long, Sent> sent = new TreeMap<>();

  /**
   * The header of the latest message to the server, with this worker's and the server's identity.
   */
  private @Nullable Header self;

  private Partition partition = Partition.NONE;

  /** The sequence number of the latest push, and below whether it went to the owners. */
  private long pushed;

  private boolean direct;

  /** The latest push's outline, if it has one. A repetition may need it after the receipt. */
  private @Nullable Outline outlined;

  private @Nullable Due due;
  private double now;

  public DirectWorker(ServerWorker worker, Errors errors, Layout layout, long seed) {
    super(worker);
    this.errors = errors;
    this.formats = new AutoFormats(layout);
    this.sketcher = new Sketcher(layout.length());
    this.directions = CoordinateSample.ofDirections(layout.length(), seed);
    this.owner = new SliceOwner(formats, wire);
    this.sums = new ReceivedSums(formats, wire);
  }

  @Override
  public void on(Event event, Effects effects) {
    now = event.at();
    switch (event) {
      case Event.Received(DirectShare share, double _) -> received(share, effects);
      case Event.Received(GlobalModel answer, double _) when answer.sums() != null ->
          answered(answer, answer.sums(), effects);
      case Event.TimerFired e when e.timer().equals(SliceOwner.TIMER) -> owner.timedOut();
      case Event.TimerFired e when e.timer().equals(WANT) -> askForSums(effects);
      case Event.Received(GlobalModel _, double _) -> {
        dropDue(effects);
        super.on(event, new Slicing(effects));
      }
      default -> super.on(event, new Slicing(effects));
    }
    owner.advance(now, effects, (call, sum, values) -> summed(call, sum, values, effects));
    passOnAnswer(effects);
  }

  private void received(DirectShare share, Effects effects) {
    Header from = share.header();
    DirectWire.Read read =
        self == null || from.generation() != self.generation() ? null : DirectWire.read(share);
    switch (read == null ? null : read.message()) {
      case Slice m -> owner.received(share, m, Objects.requireNonNull(read).tensor(), now);
      case Sum m ->
          sums.add(m.place(), share.bytes().retain(), Objects.requireNonNull(read).tensor());
      case Call m when from.sender().isServer() -> owner.called(m, now, effects);
      case Orders m when from.sender().isServer() -> follow(m);
      case Want m when from.sender().isServer() -> giveUp(m, effects);
      case null, default -> {}
    }
    share.discard();
  }

  private void follow(Orders orders) {
    partition = orders.partition();
    if (!partition.owners().contains(self().sender())) {
      owner.dropResidual();
    }
    for (Receipt receipt : orders.receipts()) {
      Sent push = sent.remove(receipt.sequence());
      if (push != null) {

        receipt.lost().stream()
            .forEach(
                slice -> errors.takeBack(push.values(), slice, receipt.slices(), receipt.share()));
        push.memory().close();
      }
    }
  }

  private Header self() {
    return Objects.requireNonNull(self);
  }

  private void summed(Call call, Sum sum, PackedVector values, Effects effects) {
    DirectShare share =
        wire.share(self(), sum, values.segment(), formats.numbered(call.format()), call.slices());
    call.receivers().forEach(receiver -> send(receiver, share.retain(), effects));
    effects.send(PeerId.SERVER, share);
  }

  private void send(PeerId to, DirectShare share, Effects effects) {
    if (to.equals(self().sender())) {
      received(share, effects);
    } else {
      effects.send(to, share);
    }
  }

  private void answered(GlobalModel answer, NamedSums named, Effects effects) {
    if (self == null
        || answer.answers() != self.sequence()
        || answer.header().generation() != self.generation()) {
      answer.discard();
      return;
    }
    dropDue(effects);
    due = new Due(answer, named.changes());
    effects.setTimer(WANT, named.patience());
  }

  private void askForSums(Effects effects) {
    if (due != null) {
      // If this is lost too, the worker's own timeout brings whole parameters.
      effects.send(PeerId.SERVER, wire.share(self(), new Want(sums.lacking(due.changes()))));
    }
  }

  /** The sums will never come, so the wrapped worker's timeout fires at once. */
  private void giveUp(Want refused, Effects effects) {
    if (due != null && sums.lacking(due.changes()).stream().anyMatch(refused.places()::contains)) {
      dropDue(effects);
      super.on(new Event.TimerFired(LocalSgdWorker.TIMEOUT, now), new Slicing(effects));
    }
  }

  private void passOnAnswer(Effects effects) {
    Due complete = due;
    if (complete != null && sums.lacking(complete.changes()).isEmpty()) {
      GlobalModel m = complete.answer();
      Lease difference = sums.join(complete.changes(), effects::lease);
      dropDue(effects);
      GlobalModel joined =
          new GlobalModel(
              m.header(), difference, m.answers(), m.outcome(), m.assignment(), m.base());
      super.on(new Event.Received(joined, now), new Slicing(effects));
    }
  }

  private void dropDue(Effects effects) {
    if (due != null) {
      due.answer().discard();
      due = null;
      effects.cancelTimer(WANT);
    }
  }

  /** Cuts the wrapped worker's pushes into slices for the owners. */
  private final class Slicing extends ForwardingEffects {

    private final Effects driver;

    Slicing(Effects driver) {
      super(driver);
      this.driver = driver;
    }

    @Override
    public void loadShared(Lease parameters) {
      driver.loadShared(parameters);
    }

    @Override
    public void send(PeerId to, Message message) {
      if (self != null && self.generation() != message.header().generation()) {
        forgetServer();
      }
      self = message.header();
      switch (message) {
        case Pull pull -> driver.send(to, offering(pull));
        case PseudoGradient push -> push(push, driver);
        default -> driver.send(to, message);
      }
    }
  }

  private static Pull offering(Pull pull) {
    return pull.offer() == null ? pull : pull.with(pull.offer().withDirect(true));
  }

  private void push(PseudoGradient push, Effects effects) {
    long sequence = push.header().sequence();
    boolean repeated = sequence == pushed;
    pushed = sequence;
    Format format = formats.of(push.delta());
    Sent kept = null;
    if (!repeated) {
      direct =
          format != null
              && !partition.owners().isEmpty()
              && !errors.isLastPush()
              && (direct || format.bits() < DIRECT_BELOW_BITS);
      kept = direct && format != null ? keep(push, format) : null;
      outlined = kept == null ? null : kept.outline();
    }
    // The outline goes first, so that the server can weigh the push while its slices travel.
    effects.send(
        PeerId.SERVER, new PseudoGradient(push.header(), push.delta(), push.report(), outlined));
    if (kept == null) {
      return;
    }
    Format cut = formats.numbered(kept.outline().format());
    List<PeerId> owners = partition.owners();
    for (int slice = 0; slice < owners.size(); slice++) {
      MemorySegment bytes = kept.values().slice(slice, owners.size()).segment();
      DirectShare share = wire.share(self(), new Slice(sequence), bytes, cut, owners.size());
      send(owners.get(slice), share, effects);
    }
  }

  private Sent keep(PseudoGradient push, Format format) {
    PackedVector values = EncodedVector.packed(push.delta()).getFirst();
    double[] sample = new double[directions.size()];
    directions.read(values, sample);
    Outline outline =
        new Outline(
            partition.number(),
            format.number(),
            values.squaredNorm(),
            sketcher.of(values).clone(),
            Outline.Sample.of(sample));
    Lease memory = Objects.requireNonNull(EncodedVector.payload(push.delta())).memory();
    Sent kept = new Sent(outline, memory.retain(), values);
    sent.put(push.header().sequence(), kept);
    // A refused push gets no receipt.
    if (sent.size() > DirectRounds.KEPT_RECEIPTS) {
      sent.pollFirstEntry().getValue().memory().close();
    }
    return kept;
  }

  private void forgetServer() {
    partition = Partition.NONE;
    outlined = null;
    owner.clear();
    sums.clear();
    sent.values().forEach(push -> push.memory().close());
    sent.clear();
    if (due != null) {
      due.answer().discard();
      due = null;
    }
  }

  @Override
  public void close() {
    super.close();
    forgetServer();
  }
}
