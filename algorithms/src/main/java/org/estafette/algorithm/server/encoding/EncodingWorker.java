package org.estafette.algorithm.server.encoding;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.estafette.algorithm.Assignment;
import org.estafette.algorithm.Decision;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.Outcome;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.PseudoGradient;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.PushFormat;
import org.estafette.algorithm.PushPart;
import org.estafette.algorithm.Refusal;
import org.estafette.algorithm.codec.EncodedVector;
import org.estafette.algorithm.codec.Encoding;
import org.estafette.algorithm.codec.PushEncoder;
import org.estafette.algorithm.codec.PushReturn;
import org.estafette.algorithm.codec.SentPush;
import org.estafette.algorithm.server.ForwardingWorker;
import org.estafette.algorithm.server.InitialParameters;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.algorithm.server.WorkerState;
import org.estafette.algorithm.server.direct.DirectWorker;
import org.estafette.algorithm.train.Difference;
import org.estafette.algorithm.train.RoundStart;
import org.estafette.memory.Blocks;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Float32Vector;
import org.estafette.memory.Lease;
import org.estafette.memory.PackedVector;
import org.estafette.memory.VectorPool;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Wraps any worker and encodes its pushes when they are sent. The codec learns what became of each
 * push as far as the server's answers tell. Answers that are differences become whole parameters
 * here (see {@link EncodingServer}).
 */
public final class EncodingWorker extends ForwardingWorker implements DirectWorker.Errors {
  private static final String UNANSWERED = "unanswered-";
  private static final String RECEIVED = "received-";

  /** The assumed seconds of a step until one has been measured. */
  private static final double STEP_SECONDS = 1;

  private final PushEncoder encoder;
  private final double stepAhead;
  private final Room room;
  private final LastAnswer received = new LastAnswer();
  private final @Nullable InitialParameters initial;

  /** The pull whose answer will measure the link's bandwidth; null if there is none. */
  private @Nullable Pull measuring;

  private int incarnation;
  private long generation;

  /** The part of the model that the latest push carries; null for all of it. */
  private @Nullable PushPart part;

  private boolean lastPush;
  private @Nullable Assignment assigned;

  /**
   * The start of the last round, whose push had one fragment. While answers and error change only
   * that fragment, the next start reuses the vector; otherwise it is null.
   */
  private @Nullable Lease heldStart;

  private @Nullable Blocks heldFragment;

  /** What a worker's machine has the memory for. Each case includes those before it. */
  public enum Room {
    /** The worker can compress if its link is slow. */
    COMPRESSION,
    /** The worker can also train during an exchange. */
    OVERLAP,
    /** The worker can do both on a fast link too, if the run takes long rounds. */
    LONG_ROUNDS
  }

  /** The parameters of the last answer received, from which the server may send differences. */
  private static final class LastAnswer {
    private @Nullable Lease parameters;
    private boolean kept;
    private long generation;
    private long answer;

    /** Sets whether to keep answers: the server encodes them only while pushes are encoded. */
    void keep(boolean encoded) {
      kept = encoded;
      if (!encoded) {
        drop();
      }
    }

    void drop() {
      if (parameters != null) {
        parameters.close();
        parameters = null;
      }
    }

    /** Keeps the answer without a copy, since nobody changes a lease that has several holders. */
    void set(Lease x, long sequence, long ofGeneration) {
      if (kept) {
        drop();
        parameters = x.retain();
      }
      answer = sequence;
      generation = ofGeneration;
    }

    /** Why an answer cannot be turned into whole parameters; null if it can. */
    @Nullable String problem(GlobalModel model) {
      Header h = model.header();
      if (h.generation() < generation) {
        return "epoch=" + h.generation() + " (expected >= " + generation + ")";
      }
      return model.base() == 0 || (model.base() == answer && parameters != null)
          ? null
          : Texts.format(
              "difference from answer %d (expected %s)",
              model.base(), parameters == null ? "none" : answer + ", the last");
    }

    /** Uses the initial parameters as the base of the next answer. */
    void beginWith(Float32Vector initial) {
      drop();
      parameters = VectorPool.adopt("initial parameters", initial);
      answer = InitialParameters.BASE;
    }

    /** Takes over an answer that has no {@link #problem}, and returns it with whole parameters. */
    GlobalModel complete(GlobalModel model, Effects effects) {
      Header h = model.header();
      Lease whole = model.base() == 0 ? model.parameters() : add(model.parameters(), effects);
      set(whole, h.sequence(), h.generation());
      return new GlobalModel(h, whole, model.answers(), model.outcome(), model.assignment());
    }

    private Lease add(Lease difference, Effects effects) {
      Lease base = Objects.requireNonNull(parameters);
      List<PackedVector> terms = EncodedVector.packed(difference);
      parameters = null;
      if (terms.isEmpty()) {
        difference.vector().axpy(1, base.vector());
        base.close();
        return difference;
      }
      Lease sum = base.toChange(effects::lease);
      terms.forEach(term -> term.addTo((Float32Vector) sum.vector(), 1));
      difference.close();
      return sum;
    }
  }

  /**
   * Wraps a worker that starts its rounds from x − γe, and offers the initial parameters if its
   * link is slow. Its unsent error e estimates the mean error of all workers but includes its own
   * noise, so with several workers γ below 1 is the better estimate.
   *
   * @param encoder used by this worker only; the worker's next incarnation may take it over
   * @param stepAhead γ, from 0 to 1
   * @param initial null if it cannot compute them
   * @param room what its machine has the memory for
   */
  public EncodingWorker(
      ServerWorker worker,
      PushEncoder encoder,
      double stepAhead,
      @Nullable InitialParameters initial,
      Room room) {
    super(worker);
    this.room = room;
    this.initial = initial;
    this.stepAhead = stepAhead;
    this.encoder = encoder;
  }

  @Override
  public void on(Event event, Effects effects) {
    Event passed =
        switch (event) {
          case Event.Received(GlobalModel model, double at) -> {
            GlobalModel whole = receive(model, effects);
            yield whole == null ? null : new Event.Received(whole, at);
          }
          case Event.RoundTrained e -> encodable(e, effects);
          default -> event;
        };
    if (passed != null) {
      super.on(passed, new EncodingEffects(effects));
    }
  }

  @Override
  public void takeBack(PackedVector push, int slice, int slices, double share) {
    encoder.takeBack(push, slice, slices, share);
    dropStart();
  }

  @Override
  public boolean isLastPush() {
    return lastPush;
  }

  /**
   * Drops the unsent error when the incarnation or the server changes. The server assigns those
   * steps again, so sending them too would put them into the model twice.
   */
  private void talksTo(int ownIncarnation, long ofServer) {
    boolean anew = ownIncarnation != incarnation || ofServer > generation;
    incarnation = ownIncarnation;
    generation = Math.max(generation, ofServer);
    if (anew && (encoder.holdsBack() || !encoder.unanswered().isEmpty())) {
      encoder.forget();
      dropStart();
    }
  }

  @Override
  public @Nullable Lease lastAnswer() {
    return received.parameters == null ? null : received.parameters.retain();
  }

  /** Takes over an answer, and returns it with whole parameters; null if it is of no use. */
  private @Nullable GlobalModel receive(GlobalModel model, Effects effects) {
    talksTo(incarnation, model.header().generation());
    Pull pull = measuring;
    if (pull != null && model.answers() == pull.header().sequence()) {
      measuring = null;
      if (model.base() == InitialParameters.BASE && isFast(pull)) {
        // Exact parameters cost little on this link.
        model.discard();
        effects.send(PeerId.SERVER, withOffer(pull, null));
        return null;
      }
    }

    if (model.base() == InitialParameters.BASE
        && initial != null
        && model.header().generation() >= received.generation) {
      initial.values().ifPresent(received::beginWith);
    }
    String problem = received.problem(model);
    if (problem != null) {
      // The worker asks again after its timeout and then receives whole parameters.
      effects.decided(new Decision.Refused(model.header(), Refusal.UNKNOWN_VERSION, problem));
      model.discard();
      return null;
    }
    if (!changesOnlyHeldFragment(model)) {
      dropStart();
    }
    GlobalModel whole = received.complete(model, effects);
    assigned = model.assignment();
    answered(whole);
    return whole;
  }

  private boolean changesOnlyHeldFragment(GlobalModel answer) {
    List<PackedVector> terms = EncodedVector.packed(answer.parameters());
    return answer.base() > 0
        && !terms.isEmpty()
        && terms.stream().allMatch(term -> term.blocks().equals(heldFragment));
  }

  private void dropStart() {
    if (heldStart != null) {
      heldStart.close();
    }
    heldStart = null;
    heldFragment = null;
  }

  /** Whether whole parameters are known to arrive within the time of a step. */
  private boolean isFast(Pull pull) {
    double step = Double.isNaN(pull.secondsPerStep()) ? STEP_SECONDS : pull.secondsPerStep();
    return Float.BYTES * encoder.length() / encoder.bytesPerSecond() <= step;
  }

  /** Offers the initial parameters on a slow link. An unmeasured link counts as slow. */
  private Pull offering(Pull pull) {
    Pull.Initial own = initial == null || isFast(pull) ? null : initial.offer().orElse(null);
    measuring = own != null && Double.isNaN(encoder.bytesPerSecond()) ? pull : null;
    return withOffer(pull, own);
  }

  private Pull withOffer(Pull pull, Pull.@Nullable Initial own) {
    return pull.with(
        new Pull.Offer(
            encoder.adapts(),
            room == Room.LONG_ROUNDS,
            room != Room.COMPRESSION,
            encoder.readsSeries(),
            false,
            own));
  }

  /**
   * Puts Δ in a lease that also holds the encoded bytes, so that a repeated push sends the same
   * bytes.
   */
  private Event encodable(Event.RoundTrained e, Effects effects) {
    dropStart();
    if (e.delta() instanceof Difference difference && difference.fragment() != null) {
      Lease start = difference.start();
      heldStart = start instanceof RoundStart wish ? wish.lease() : start;
      heldFragment = difference.fragment();
    }
    Assignment round = super.state().current();
    encoder.round(
        e.round(), round == null ? null : round.format(), e.seconds(), heldFragment == null);
    encoder.step(e.seconds() / Math.max(1, e.result().steps()), e.overlaps());
    Lease delta = EncodedVector.toPack(e.delta(), effects::lease);
    return new Event.RoundTrained(e.round(), e.result(), e.seconds(), delta, e.overlaps(), e.at());
  }

  private final class EncodingEffects extends ForwardingEffects {
    private final Effects driver;

    EncodingEffects(Effects driver) {
      super(driver);
      this.driver = driver;
    }

    @Override
    public void loadShared(Lease parameters) {
      if (encoder.memory().isEmpty()) {
        begin(parameters.retain());
      } else {
        load(parameters.vector());
      }
    }

    /** Includes the codec's unsent error in the round's initial parameters. */
    @Override
    public void load(FlatVector parameters) {
      if (encoder.memory().isEmpty()) {
        super.load(parameters);
        return;
      }
      Lease held = heldStart;
      Lease start = held == null ? lease() : held.retain();
      encoder.stepAhead(
          parameters, takesLongRounds() ? 1 : stepAhead, start.vector(), heldFragment);
      dropStart();
      begin(start);
    }

    /**
     * In long rounds the error is mostly the worker's own unsent steps, which it must keep in full.
     */
    private boolean takesLongRounds() {
      PushFormat format = assigned == null ? null : assigned.format();
      return format != null && format.level() != null && format.level().isLong();
    }

    /** Starts the round from these parameters, and takes over the lease. */
    private void begin(Lease start) {
      try (Lease round =
          assigned == null ? start : encoder.start(start, assigned.round(), assigned.format())) {
        driver.loadShared(round);
      }
    }

    @Override
    public void send(PeerId to, Message message) {
      talksTo(message.header().incarnation(), message.header().generation());
      if (message instanceof Pull pull && pull.diverged()) {
        encoder.forget();
        dropStart();
      }
      super.send(
          to,
          switch (message) {
            case PseudoGradient push -> encoded(push);
            case Pull pull when encoder.readsAnswers() -> {
              received.keep(true);
              yield offering(pull);
            }
            default -> message;
          });
    }
  }

  private PseudoGradient encoded(PseudoGradient push) {
    Header h = push.header();
    EncodedVector delta =
        push.delta() instanceof EncodedVector own ? own : new EncodedVector(push.delta());
    if (!delta.settled()) { // Otherwise the push is being repeated.
      encode(delta, h);
    }
    // A codec that reads no answers still gets encoded ones if a fallback encoded its push.
    Encoding encoding = EncodedVector.encoding(delta);
    received.keep(
        encoding != null && (encoder.readsAnswers() || !encoding.equals(encoder.encoding())));
    if (EncodedVector.packed(delta).stream()
        .noneMatch(sent -> sent.blocks().equals(heldFragment))) {
      dropStart(); // The error has changed elsewhere, too.
    }
    return new PseudoGradient(h, delta, push.report().withPart(part));
  }

  private void encode(EncodedVector delta, Header h) {
    boolean stopping = encoder.isStopping();
    EncodedVector.Payload kept =
        encoder.encode(delta, h.sender().slot(), h.incarnation(), h.sequence());
    if (kept != null) {
      encoder.sent(new SentPush(h.incarnation(), h.generation(), h.sequence(), kept, null));
    }
    PushPart sent = encoder.part();
    part = sent == null ? null : new PushPart(sent.turn(), sent.count(), heldFragment != null);
    lastPush = stopping && sent == null;
  }

  /**
   * Reports outcomes to the codec. Only the first answer to a push counts; later ones repeat it.
   * The answer to a pull says which pushes of the worker the server has.
   */
  private void answered(GlobalModel model) {
    Iterator<SentPush> pushes = encoder.unanswered().iterator();
    while (pushes.hasNext()) {
      SentPush push = pushes.next();
      if (model.header().generation() < push.generation() || model.answers() < push.sequence()) {
        return; // An answer to an earlier message, or from a former server.
      }
      if (model.answers() == push.sequence()) {
        if (model.outcome() instanceof Outcome.Refused r && r.reason().dropsError()) {
          encoder.forget();
          dropStart();
          return;
        }
        pushes.remove();
        if (applied(push, model.outcome())) {
          encoder.applied(push);
        } else {
          returned(push, PushReturn.REFUSED);
        }
        continue;
      }
      pushes.remove();
      if (model.outcome() instanceof Outcome.Welcome w
          && w.includes(push.incarnation(), push.sequence())) {
        encoder.applied(push);
      } else {
        returned(push, PushReturn.SUPERSEDED);
      }
    }
  }

  private void returned(SentPush push, PushReturn why) {
    encoder.returned(push, why);
    dropStart();
  }

  private static boolean applied(SentPush push, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Applied a -> true;
      case Outcome.Refused r -> r.reason() == Refusal.DUPLICATE; // The original push was applied.
      case Outcome.Welcome w -> w.includes(push.incarnation(), push.sequence());
    };
  }

  @Override
  public WorkerState state() {
    SequencedMap<String, FlatVector> codec = new LinkedHashMap<>(encoder.memory());
    for (SentPush push : encoder.unanswered()) {
      codec.put(
          UNANSWERED + push.sequence() + "@" + push.generation() + "@" + push.incarnation(),
          encoder.vector(push));
    }
    if (received.parameters != null) {
      codec.put(
          RECEIVED + received.answer + "@" + received.generation, received.parameters.vector());
    }
    WorkerState wrapped = super.state();
    codec.putAll(wrapped.codec());
    return wrapped.with(codec);
  }

  @Override
  public void restore(WorkerState state) {
    super.restore(state);
    incarnation = state.incarnation();
    generation = state.generation();
    encoder.restore(state.codec());
    state.codec().forEach(this::restore);
  }

  private void restore(String name, FlatVector saved) {
    String[] parts = name.split("[-@]");
    if (name.startsWith(UNANSWERED)) {
      long sequence = Long.parseLong(parts[1]);
      long ofServer = Long.parseLong(parts[2]);
      encoder.sent(
          new SentPush(Integer.parseInt(parts[3]), ofServer, sequence, null, copyOf(saved)));
    } else if (name.startsWith(RECEIVED)) {
      received.keep(true);
      received.set(
          Lease.unpooled(copyOf(saved)), Long.parseLong(parts[1]), Long.parseLong(parts[2]));
    }
  }

  private static Float32Vector copyOf(FlatVector saved) {
    Float32Vector copy = Float32Vector.allocate(saved.length());
    copy.copyFrom(saved);
    return copy;
  }

  @Override
  public void close() {
    super.close();
    dropStart();
    received.drop();
  }
}
