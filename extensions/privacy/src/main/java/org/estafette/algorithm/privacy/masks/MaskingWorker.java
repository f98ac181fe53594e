package org.estafette.algorithm.privacy.masks;

import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.estafette.algorithm.Effects;
import org.estafette.algorithm.Event;
import org.estafette.algorithm.ForwardingEffects;
import org.estafette.algorithm.GlobalModel;
import org.estafette.algorithm.Header;
import org.estafette.algorithm.KeyMessage;
import org.estafette.algorithm.KeyMessage.Topic;
import org.estafette.algorithm.Message;
import org.estafette.algorithm.PeerId;
import org.estafette.algorithm.Pull;
import org.estafette.algorithm.server.ForwardingWorker;
import org.estafette.algorithm.server.ServerWorker;
import org.estafette.memory.FlatVector;
import org.estafette.memory.Lease;
import org.estafette.notice.Texts;
import org.jspecify.annotations.Nullable;

/**
 * Hides a worker's pushes under masks that only cancel in the sum of all; the server's side is
 * {@link MaskingServer}.
 */
public final class MaskingWorker extends ForwardingWorker {
  /** Minimum pushes per sum: the sum of a single push would reveal that push. */
  static final int MIN_PARTICIPANTS = 2;

  private final MaskKeys keys;
  private final Masks masks;
  private final double clip;
  private int slot;

  /** Generation and version of the latest model. */
  private long generation;

  private long version = -1;

  /** Header of the latest list of participants; its round number is never reused. */
  private Header announced = new Header(0, PeerId.SERVER, 0, 0, 0, -1, 0);

  /** The number of the latest round that was pushed. */
  private long pushed;

  private SortedMap<Integer, byte[]> participants = new TreeMap<>();

  /** The sum for which it has revealed seeds in this round; empty if it has revealed none. */
  private SortedSet<Integer> revealedFor = new TreeSet<>();

  /** A round that finished before the participants were known. */
  private Event.@Nullable RoundTrained pending;

  /**
   * Wraps a worker.
   *
   * @param secret 32 random bytes, new for each incarnation
   * @param range largest magnitude of a push's element; larger ones are clamped
   * @param clip largest norm of a push; infinite for no limit
   */
  public MaskingWorker(ServerWorker worker, byte[] secret, double range, double clip) {
    super(worker);
    this.keys = new MaskKeys(secret);
    this.masks = new Masks(range);
    this.clip = clip;
  }

  @Override
  public void on(Event event, Effects effects) {
    Effects sending = new Sending(effects);
    switch (event) {
      case Event.Received e when e.message() instanceof KeyMessage m -> {
        if (m.topic() == Topic.PARTICIPANTS) {
          onParticipants(m, sending);
        } else if (m.topic() == Topic.PRESENT) {
          unmask(m, effects);
        }
      }
      case Event.RoundTrained e when e.result().steps() > 0 && !e.diverged() -> {
        dropPending();
        pending = e;
        push(sending);
      }
      default -> {
        if (event instanceof Event.Received e && e.message() instanceof GlobalModel model) {
          generation = model.header().generation();
          version = model.header().version();
        } else if (event instanceof Event.Started e) {
          slot = e.view().self().slot();
        }
        super.on(event, sending);
      }
    }
  }

  /** Sends the public key before each pull, as a new server does not know it. */
  private final class Sending extends ForwardingEffects {
    private final Effects driver;

    Sending(Effects driver) {
      super(driver);
      this.driver = driver;
    }

    @Override
    public void loadShared(Lease parameters) {
      driver.loadShared(parameters);
    }

    @Override
    public void send(PeerId to, Message message) {
      if (message instanceof Pull pull) {
        super.send(
            to, KeyMessage.of(pull.header(), Topic.PUBLIC_KEY, Map.of(slot, keys.publicKey())));
      }
      super.send(to, message);
    }
  }

  private void onParticipants(KeyMessage m, Effects effects) {
    Header h = m.header();
    if (h.generation() < announced.generation()
        || h.generation() == announced.generation() && h.round() <= announced.round()) {
      return;
    }
    pushed = h.generation() == announced.generation() ? pushed : 0;
    participants = m.values();
    revealedFor = new TreeSet<>();
    announced = h;
    push(effects);
  }

  /** Masks the round's push once it is ready and the participants are known. */
  private void push(Effects effects) {
    Event.RoundTrained trained = pending;
    if (trained == null
        || announced.generation() != generation
        || announced.version() != version
        || announced.round() <= pushed) {
      return;
    }
    pending = null;
    pushed = announced.round();
    FlatVector delta = trained.delta().vector();
    byte[] own = keys.own(generation, pushed);
    byte[] rounding = own.clone();
    rounding[0] ^= 1;
    masks.encode(delta, participants.size(), clip, rounding);
    masks.mask(delta, own, true);
    participants.forEach((other, key) -> {
      if (other != slot) {
        masks.mask(delta, keys.shared(key, generation, announced.round()), slot < other);
      }
    });
    super.on(trained, effects);
  }

  /**
   * Reveals the seeds of its own mask and of those shared with missing workers, for one sum per
   * round, and for none that is so small that it would reveal a push.
   *
   * @throws IllegalStateException if the server asks for a second sum: a worker that was in the
   *     first may have revealed its own seed, and the seeds shared with it would uncover its push
   */
  private void unmask(KeyMessage m, Effects effects) {
    Header h = m.header();
    SortedSet<Integer> claimed = new TreeSet<>(m.values().keySet());
    if (h.generation() != announced.generation()
        || h.round() != announced.round()
        || h.round() != pushed
        || !participants.keySet().containsAll(claimed)
        || !claimed.contains(slot)
        || claimed.size() < MIN_PARTICIPANTS) {
      return;
    }
    if (!revealedFor.isEmpty() && !revealedFor.equals(claimed)) {
      // Such a server waits for ever for a worker that stays silent, but not for one that leaves.
      throw new IllegalStateException(
          Texts.format(
              "the server asks for the sum of workers %s after that of %s (expected one sum per"
                  + " round, as two can uncover a push); do not join this coordinator again",
              claimed, revealedFor));
    }
    revealedFor = claimed;
    SortedMap<Integer, byte[]> seeds = new TreeMap<>();
    participants.forEach((other, key) -> {
      if (!claimed.contains(other)) {
        seeds.put(other, keys.shared(key, announced.generation(), announced.round()));
      }
    });
    seeds.put(slot, keys.own(announced.generation(), announced.round()));
    effects.send(
        PeerId.SERVER,
        new KeyMessage(
            new Header(
                h.run(),
                PeerId.worker(slot),
                0,
                h.sequence(),
                h.generation(),
                h.version(),
                h.round()),
            Topic.SEEDS,
            seeds));
  }

  private void dropPending() {
    if (pending != null) {
      pending.delta().close();
      pending = null;
    }
  }

  /** Always false: a simulation with masks cannot be saved and resumed. */
  @Override
  public boolean atRest() {
    return false;
  }

  @Override
  public void close() {
    dropPending();
    super.close();
  }
}
